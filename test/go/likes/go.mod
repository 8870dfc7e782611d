module likes

go 1.24
