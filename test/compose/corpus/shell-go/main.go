package main

import (
	"net/http"
	"time"
)

func main() {
	time.LoadLocation("Asia/Tokyo")
	http.ListenAndServe(":8080", nil)
}
