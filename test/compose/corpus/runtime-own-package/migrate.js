// The plan needs only the name of this file.
