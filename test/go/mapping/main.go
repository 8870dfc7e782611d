// Prints what memory maps and file locks do. On Linux, only the last line differs.
package main

import (
	"fmt"
	"os"
	"syscall"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	file, other := must(os.Create("data")), must(os.Create("other"))
	second := must(os.OpenFile("data", os.O_RDWR|os.O_APPEND, 0))
	fd, secondFd := int(file.Fd()), int(second.Fd())
	file.WriteString("abcd")
	whole := must(syscall.Mmap(fd, 0, 8192, syscall.PROT_READ, syscall.MAP_SHARED))
	tail := must(syscall.Mmap(fd, 4096, 4096, syscall.PROT_READ, syscall.MAP_SHARED))
	file.WriteAt([]byte("X"), 1)
	second.WriteString("ef")
	other.WriteString("unrelated")
	fmt.Printf("%q\n", whole[:7])
	file.WriteAt([]byte("1234"), 4094)
	fmt.Printf("%q %q\n", whole[4094:4098], tail[:2])
	file.Truncate(2)
	fmt.Printf("%q %v\n", whole[:4], syscall.Munmap(tail))

	reader := must(os.Open("data"))
	shared, exclusive := syscall.LOCK_SH|syscall.LOCK_NB, syscall.LOCK_EX|syscall.LOCK_NB
	fmt.Println(syscall.Flock(int(reader.Fd()), shared), syscall.Flock(secondFd, shared), syscall.Flock(int(other.Fd()), exclusive))
	fmt.Println(syscall.Flock(secondFd, exclusive) == syscall.EWOULDBLOCK)
	file.Close()
	reader.Close()
	second.WriteString("Z")
	fmt.Printf("%v %q\n", syscall.Flock(secondFd, exclusive), whole[:3])

	_, err := syscall.Mmap(secondFd, 0, 4096, syscall.PROT_WRITE, syscall.MAP_SHARED)
	fmt.Println(err == syscall.ENODEV)
}
