// Counts likes in Redis with a lost update.
package main

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
)

func redis(words ...string) (string, error) {
	conn, err := net.Dial("tcp", "cache:6379")
	if err != nil {
		return "", err
	}
	defer conn.Close()
	request := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		request += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	conn.Write([]byte(request))
	reader := bufio.NewReader(conn)
	line, err := reader.ReadString('\n')
	if err == nil && line[0] == '$' && line[1] != '-' {
		line, err = reader.ReadString('\n')
	}
	return strings.TrimSpace(line), err
}

func main() {
	http.HandleFunc("POST /likes", func(w http.ResponseWriter, r *http.Request) {
		text, err := redis("GET", "likes")
		if err == nil {
			likes, _ := strconv.Atoi(text)
			_, err = redis("SET", "likes", strconv.Itoa(likes+1))
		}
		if err != nil {
			w.WriteHeader(500)
		}
	})
	http.HandleFunc("GET /likes", func(w http.ResponseWriter, r *http.Request) {
		text, _ := redis("GET", "likes")
		fmt.Fprint(w, text)
	})
	http.ListenAndServe(":8080", nil)
}
