package main

import "os"

func main() {
	os.ReadFile("../migrations/1_items.sql")
}
