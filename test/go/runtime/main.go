// The first argument names a way to poll, or another use of the runtime.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	isSet  bool
	flag   atomic.Bool
	mutex  sync.Mutex
	shared sync.RWMutex
)

// poll waits for a goroutine that needs both a timer and the network.
func poll(how string) {
	ctx, cancel := context.WithCancel(context.Background())
	ready, never, closed, start := make(chan int, 1), make(chan int), make(chan int), time.Now()
	close(closed)
	listener, _ := net.Listen("tcp", ":80")
	time.AfterFunc(20*time.Millisecond, func() { net.Dial("tcp", "127.0.0.1:80") })
	go func() {
		listener.Accept()
		mutex.Lock()
		defer mutex.Unlock()
		isSet = true
		flag.Store(true)
		cancel()
		ready <- 1
		os.Mkdir("done", 0o700)
	}()
	isDone := map[string]func() bool{
		"now":     func() bool { return time.Now().IsZero() || isSet },
		"since":   func() bool { return time.Since(start) > time.Hour || isSet },
		"length":  func() bool { return len(ready) > 0 },
		"closed":  func() bool { <-closed; return isSet },
		"atomic":  flag.Load,
		"context": func() bool { return ctx.Err() != nil },
		"mutex":   func() bool { mutex.Lock(); defer mutex.Unlock(); return isSet },
		"locked":  func() bool { mutex.Lock(); defer mutex.Unlock(); return time.Now().IsZero() || isSet },
		"shared":  func() bool { shared.RLock(); defer shared.RUnlock(); return isSet },
		"sleep":   func() bool { time.Sleep(0); return isSet },
		"file":    func() bool { _, err := os.Stat("done"); return err == nil },
		"send": func() bool {
			select {
			case never <- 1:
			default:
			}
			return isSet
		},
		"select": func() bool {
			select {
			case <-never:
			case <-ready:
				return true
			default:
			}
			return false
		},
	}[how]
	for !isDone() {
	}
	fmt.Println("done")
}

// compute repeats an operation, and prints the nanoseconds that one took.
func compute(how, times string) {
	count, _ := strconv.Atoi(times)
	buffered, handoff, data := make(chan int, 1), make(chan int), []byte{1}
	file, _ := os.Create("rows")
	go func() {
		for range handoff {
		}
	}()
	operation := map[string]func(){
		"now":     func() { time.Now() },
		"mutex":   func() { mutex.Lock(); mutex.Unlock() },
		"atomic":  func() { flag.Load() },
		"channel": func() { buffered <- 1; <-buffered },
		"handoff": func() { handoff <- 1 },
		"stat":    func() { os.Stat("rows") },
		"file":    func() { file.WriteAt(data, 0); file.ReadAt(data, 0) },
	}[how]
	start := time.Now()
	for range count {
		operation()
	}
	fmt.Println(int(time.Since(start)) / count)
}

func mapTwice(mebibytes int) {
	file, _ := os.Create("data")
	for range 2 {
		data, err := syscall.Mmap(int(file.Fd()), 0, mebibytes<<20, syscall.PROT_READ, syscall.MAP_SHARED)
		if err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		file.WriteString("x")
		fmt.Printf("%q\n", data[:2])
		syscall.Munmap(data)
	}
}

func main() {
	switch how := os.Args[1]; how {
	case "pid":
		fmt.Println(os.Getpid())
		time.Sleep(time.Hour)
	case "map":
		mebibytes, _ := strconv.Atoi(os.Args[2])
		mapTwice(mebibytes)
	case "yield":
		for {
			runtime.Gosched()
		}
	case "compute":
		compute(os.Args[2], os.Args[3])
	case "beside":
		go func() {
			for !flag.Load() {
			}
		}()
		time.Sleep(5 * time.Second)
		compute(os.Args[2], os.Args[3])
		time.Sleep(5 * time.Second)
		fmt.Println("done")
	case "after":
		time.AfterFunc(5*time.Second, func() { flag.Store(true) })
		for !flag.Load() {
		}
		compute(os.Args[2], os.Args[3])
		fmt.Println("done")
	default:
		poll(how)
	}
}
