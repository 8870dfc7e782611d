// A replicated key-value store. The primary numbers each write and stores it on a majority of the servers. Any server
// answers a read with the newest entry of a majority.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"net/url"
	"strings"
	"time"
)

var (
	listen   = flag.String("listen", "localhost:8080", "address to listen on")
	replicas = flag.String("replicas", "localhost:8080", "comma-separated addresses of all servers, including this one")
	primary  = flag.Bool("primary", false, "accept writes; exactly one server must")
	dataFile = flag.String("data", "store.log", "path of the write-ahead log")
	repair   = flag.Bool("repair", false, "write the result of a read to a majority before returning it")
)

func main() {
	flag.Parse()
	local, err := openReplica(*dataFile)
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("GET /keys/{key}", get)
	if *primary {
		http.HandleFunc("PUT /keys/{key}", func(w http.ResponseWriter, r *http.Request) { put(local, w, r) })
	}
	http.HandleFunc("GET /replica/{key}", local.get)
	http.HandleFunc("PUT /replica/{key}", local.put)
	log.Printf("serving %d keys on %s", len(local.entries), *listen)
	log.Fatal(http.ListenAndServe(*listen, nil))
}

func get(w http.ResponseWriter, r *http.Request) {
	newest, err := onMajority("GET", r.PathValue("key"), nil)
	// The newest entry may be on one replica only. Without a repair, the next read can miss it.
	if err == nil && *repair {
		_, err = onMajority("PUT", r.PathValue("key"), &newest)
	}
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case newest.Version == 0:
		http.NotFound(w, r)
	default:
		io.WriteString(w, newest.Value)
	}
}

func put(local *replica, w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	next := local.append(r.PathValue("key"), string(value))
	if _, err := onMajority("PUT", next.Key, &next); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// onMajority sends a request to all replicas, and returns the newest entry once a majority has responded.
func onMajority(method, key string, body *entry) (newest entry, err error) {
	addresses := strings.Split(*replicas, ",")
	responses := make(chan *entry, len(addresses))
	for _, address := range addresses {
		go func() { responses <- call(method, "http://"+address+"/replica/"+url.PathEscape(key), body) }()
	}
	succeeded := 0
	for range addresses {
		if response := <-responses; response != nil {
			if response.Version > newest.Version {
				newest = *response
			}
			if succeeded++; succeeded > len(addresses)/2 {
				return newest, nil
			}
		}
	}
	return entry{}, errors.New("no majority responded")
}

// call returns a replica's entry, or nil if the request failed.
func call(method, address string, body *entry) *entry {
	ctx, cancel := context.WithTimeout(context.Background(), 250*time.Millisecond)
	defer cancel()
	var encoded []byte
	if body != nil {
		encoded, _ = json.Marshal(body)
	}
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(encoded))
	if err != nil {
		return nil
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	var result entry
	if response.StatusCode != http.StatusOK || json.NewDecoder(response.Body).Decode(&result) != nil {
		return nil
	}
	return &result
}
