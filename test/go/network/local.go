package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"regexp"
	"syscall"
	"time"
)

var ephemeral = regexp.MustCompile(`:\d{5}\b`)

func show(values ...any) { fmt.Print(ephemeral.ReplaceAllString(fmt.Sprintln(values...), ":port")) }

func pair(network, address string) (net.Conn, net.Conn) {
	listener := must(net.Listen(network, address))
	defer listener.Close()
	client := must(net.Dial(network, listener.Addr().String()))
	return client, must(listener.Accept())
}

// local uses only loopback addresses. local.txt is its output on Linux: go run . local > local.txt
func local() {
	buffer := make([]byte, 8)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	_, err := net.Listen("tcp", listener.Addr().String())
	show(err, errors.Is(err, syscall.EADDRINUSE))
	time.AfterFunc(time.Millisecond, func() { listener.Close() })
	_, err = listener.Accept()
	show(err)
	_, err = net.Dial("tcp", listener.Addr().String())
	show(err, errors.Is(err, syscall.ECONNREFUSED))

	a, b := pair("tcp", "127.0.0.1:0")
	show(a.LocalAddr().String() == b.RemoteAddr().String(), a.RemoteAddr())
	tcp := a.(*net.TCPConn)
	show(tcp.SetNoDelay(false), tcp.SetKeepAlivePeriod(time.Minute), tcp.SetReadBuffer(1<<16), tcp.SetLinger(1))
	a.SetReadDeadline(time.Now().Add(time.Millisecond))
	_, err = a.Read(buffer)
	show(err, errors.Is(err, os.ErrDeadlineExceeded))
	a.SetReadDeadline(time.Time{})
	io.WriteString(a, "request")
	tcp.CloseWrite()
	show(string(must(io.ReadAll(b))))
	_, err = a.Write(buffer)
	show(err)
	io.WriteString(b, "response")
	b.Close()
	show(string(must(io.ReadAll(a))))

	a, b = pair("tcp", "127.0.0.1:0")
	a.(*net.TCPConn).SetLinger(0)
	a.Close()
	_, err = b.Read(buffer)
	show(err, errors.Is(err, syscall.ECONNRESET))
	_, err = b.Write(buffer)
	show(err)

	for _, address := range [][]string{{"tcp", "127.0.0.1:0"}, {"unix", "test.sock"}, {"unix", "@orrery-go-test"}} {
		a, b = pair(address[0], address[1])
		large := make([]byte, 24<<20)
		a.SetWriteDeadline(time.Now().Add(100 * time.Millisecond))
		sent, err := a.Write(large)
		a.SetWriteDeadline(time.Time{})
		go func() { a.Write(large[sent:]); a.Close() }()
		show(a.RemoteAddr(), errors.Is(err, os.ErrDeadlineExceeded), must(io.Copy(io.Discard, b)))
	}
	_, err = net.Dial("unix", "test.sock")
	show(err)

	server := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	client := must(net.Dial("udp", server.LocalAddr().String()))
	message := []byte("more than eight bytes")
	// Go 1.24 rejects the empty address on every platform.
	if _, _, err := client.(*net.UDPConn).WriteMsgUDPAddrPort(message, nil, netip.AddrPort{}); err != nil {
		client.Write(message)
	}
	n, _, flags, from, err := server.ReadMsgUDPAddrPort(buffer, nil)
	show(string(buffer[:n]), flags == syscall.MSG_TRUNC, from, err)
	server.WriteToUDPAddrPort(nil, from)
	show(client.Read(buffer))
	show(client.Write(make([]byte, 70000)))
	server.Close()
	client.Write(buffer)
	show(client.Read(buffer))

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	syscall.Kill(os.Getpid(), syscall.SIGTERM)
	<-ctx.Done()
	stop()
	signal.Ignore(syscall.SIGHUP)
	syscall.Kill(os.Getpid(), syscall.SIGHUP)
	show(signal.Ignored(syscall.SIGHUP), signal.Ignored(syscall.SIGTERM))
}
