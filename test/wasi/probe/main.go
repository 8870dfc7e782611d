// The first argument selects what the program does.
package main

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"os/user"
	"runtime"
	"sync/atomic"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func depth(n int) int {
	if n == 0 {
		return 0
	}
	return depth(n-1) + 1
}

func echo() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println(lines.Text())
	}
}

func files() {
	os.MkdirAll("/data/a", 0o755)
	f := must(os.Create("/data/a/one"))
	f.WriteString("0123456789")
	f.WriteAt([]byte("ab"), 2)
	f.Truncate(6)
	f.Seek(1, io.SeekStart)
	fmt.Println(string(must(io.ReadAll(f))), must(f.Stat()).Size())
	os.Rename("/data/a/one", "/data/a/zwölf")
	os.Symlink("a/zwölf", "/data/link")
	must(os.OpenFile("/data/link", os.O_WRONLY|os.O_APPEND, 0)).WriteString("!")
	fmt.Println(must(os.Readlink("/data/link")), string(must(os.ReadFile("/data/a/zwölf"))))
	fmt.Println(must(os.ReadDir("/data")), os.Remove("/data/a") != nil)
	for i := range 1000 {
		os.WriteFile(fmt.Sprint("/data/a/", i), nil, 0o644)
	}
	fmt.Println(len(must(os.ReadDir("/data/a"))), os.RemoveAll("/data/a"), must(os.ReadDir("/data")))
}

// save writes a file after 150 ms. If the file exists, it prints its size instead.
func save(how string) {
	if data, err := os.ReadFile("state"); err == nil {
		fmt.Println("found", len(data))
		return
	}
	flags := map[string]int{"O_SYNC": os.O_SYNC}[how]
	f := must(os.OpenFile("state", os.O_CREATE|os.O_WRONLY|flags, 0o644))
	f.Sync()
	time.Sleep(150 * time.Millisecond)
	start := time.Now()
	_, err := f.Write(make([]byte, 20000))
	if err == nil && how == "fsync" {
		err = f.Sync()
	}
	fmt.Println(err, time.Since(start).Milliseconds())
	time.Sleep(time.Hour)
}

func main() {
	start := time.Now()
	switch os.Args[1] {
	case "environment":
		fmt.Println(os.Args, os.Getenv("A"), os.Getenv("HOSTNAME"), must(os.Getwd()))
		fmt.Print(string(must(os.ReadFile("shipped.txt"))), string(must(os.ReadFile("given.txt"))))
		os.Exit(len(must(io.ReadAll(os.Stdin))))
	case "random":
		bytes := make([]byte, 8)
		rand.Read(bytes)
		fmt.Println(bytes)
		fmt.Println(start.UnixNano())
	case "sleep":
		time.Sleep(2 * time.Second)
		fmt.Println(start.UTC().Format(time.TimeOnly), time.Since(start).Milliseconds())
	case "busy-wait":
		for time.Since(start) < 2*time.Second {
		}
		fmt.Println("done")
	case "yield":
		var done atomic.Bool
		time.AfterFunc(2*time.Second, func() { done.Store(true) })
		for !done.Load() {
			runtime.Gosched()
		}
		fmt.Println("done")
	case "echo":
		go echo()
		time.Sleep(time.Second)
		log.New(os.Stderr, "", 0).Println("tick")
		select {}
	case "echo while yielding":
		go echo()
		for {
			runtime.Gosched()
		}
	case "files":
		files()
	case "save":
		save(os.Args[2])
	case "panic":
		panic("broken")
	case "late panic":
		for range 1000 {
			go time.Sleep(time.Hour)
		}
		time.Sleep(1500 * time.Millisecond)
		var missing *os.ProcAttr
		fmt.Println(missing.Dir)
	case "identity":
		me := must(user.Current())
		fmt.Println(me.Username, me.HomeDir, must(os.Executable()))
	case "deadlock":
		select {}
	case "exec":
		log.Fatal(exec.Command("ls").Run())
	case "exec, then panic":
		log.Print(exec.Command("ls").Run())
		time.Sleep(2 * time.Second)
		panic("broken")
	case "exec, then return":
		_ = exec.Command("ls").Run()
	case "recurse":
		fmt.Println(depth(5_000_000))
	}
}
