// Uses the folder of the first argument while its disk is full. With "fill", it fills the disk itself; otherwise a fault does.
package main

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"
)

// Each case gets an open file of 6,000 bytes, positioned at its end.
var cases = []struct {
	name string
	work func(*os.File) (int, error)
}{
	{"overwrite", func(f *os.File) (int, error) { return f.WriteAt(make([]byte, 5000), 500) }},
	{"overwrite beyond the last page", func(f *os.File) (int, error) {
		_, err := f.WriteAt(make([]byte, 9000), 500)
		return 0, err
	}},
	{"append within the last page", func(f *os.File) (int, error) { return f.Write(make([]byte, 2192)) }},
	{"append beyond the last page", func(f *os.File) (int, error) { return f.Write(make([]byte, 3000)) }},
	{"write into a hole", func(f *os.File) (int, error) {
		f.Truncate(50000)
		return f.WriteAt([]byte{1}, 20000)
	}},
	{"sync", func(f *os.File) (int, error) { return 0, f.Sync() }},
	{"new empty file", func(f *os.File) (int, error) { return 0, os.WriteFile(f.Name()+".new", nil, 0o600) }},
	{"new file with data", func(f *os.File) (int, error) { return 0, os.WriteFile(f.Name()+".new", []byte{1}, 0o600) }},
}

func main() {
	var files []*os.File
	for _, c := range cases {
		f, _ := os.Create(os.Args[1] + "/" + c.name)
		f.Write(make([]byte, 6000))
		files = append(files, f)
	}
	if len(os.Args) > 2 {
		os.WriteFile(os.Args[1]+"/filler", make([]byte, 1<<21), 0o600)
	} else {
		time.Sleep(2 * time.Second)
	}
	for i, c := range cases {
		count, err := c.work(files[i])
		if errors.Is(err, syscall.ENOSPC) {
			err = errors.New("ENOSPC")
		}
		info, _ := files[i].Stat()
		fmt.Printf("%s: %d %v; %d bytes\n", c.name, count, err, info.Size())
	}
}
