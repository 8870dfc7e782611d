package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"sync"
)

type entry struct {
	Key     string
	Value   string
	Version int
}

// A replica keeps the newest entry of each key, and syncs it to a log before it responds.
type replica struct {
	mutex   sync.Mutex
	entries map[string]entry
	file    *os.File
}

func openReplica(path string) (*replica, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}
	entries, intact := map[string]entry{}, 0
	for line := range bytes.Lines(content) {
		var e entry
		// A crash can tear the last line, which was never acknowledged.
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &e) != nil {
			break
		}
		entries[e.Key] = e
		intact += len(line)
	}
	folder, err := os.Open(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer folder.Close()
	return &replica{entries: entries, file: file}, errors.Join(file.Truncate(int64(intact)), file.Sync(), folder.Sync())
}

func (p *replica) get(w http.ResponseWriter, r *http.Request) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	json.NewEncoder(w).Encode(p.entries[r.PathValue("key")])
}

func (p *replica) put(w http.ResponseWriter, r *http.Request) {
	var e entry
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if e.Version > p.entries[e.Key].Version {
		p.store(e)
	}
	json.NewEncoder(w).Encode(e)
}

// append stores a value as the next version of its key.
func (p *replica) append(key, value string) entry {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.store(entry{key, value, p.entries[key].Version + 1})
	return p.entries[key]
}

func (p *replica) store(e entry) {
	if err := errors.Join(json.NewEncoder(p.file).Encode(e), p.file.Sync()); err != nil {
		log.Fatal(err)
	}
	p.entries[e.Key] = e
}
