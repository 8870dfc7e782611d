// Package node implements the Maelstrom protocol: one JSON message per line on stdin and stdout.
package node

import (
	"encoding/json"
	"io"
	"log"
	"os"
	"sync"
	"time"
)

// Body has the fields of all messages of the broadcast workload.
type Body struct {
	Type      string              `json:"type"`
	MsgID     int                 `json:"msg_id,omitzero"`
	InReplyTo int                 `json:"in_reply_to,omitzero"`
	NodeID    string              `json:"node_id,omitzero"`
	Topology  map[string][]string `json:"topology,omitzero"`
	Message   *int                `json:"message,omitzero"`
	Messages  []int               `json:"messages,omitzero"`
}

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

var (
	mu      sync.Mutex
	self    string
	lastID  int
	waiting = map[int]chan struct{}{}
	out     = json.NewEncoder(os.Stdout)
)

func send(dest string, body Body) {
	mu.Lock()
	defer mu.Unlock()
	if err := out.Encode(Message{self, dest, body}); err != nil {
		log.Fatal(err)
	}
}

// RPC sends a request, and reports whether a reply arrived in time.
func RPC(dest string, body Body, timeout time.Duration) bool {
	replied := make(chan struct{}, 1)
	mu.Lock()
	lastID++
	body.MsgID = lastID
	waiting[body.MsgID] = replied
	mu.Unlock()
	defer take(body.MsgID)
	send(dest, body)
	select {
	case <-replied:
		return true
	case <-time.After(timeout):
		return false
	}
}

// take removes and returns the channel of a request, or nil if the request has ended.
func take(id int) chan struct{} {
	mu.Lock()
	defer mu.Unlock()
	replied := waiting[id]
	delete(waiting, id)
	return replied
}

// Serve calls handle for each request other than init, and replies with the body that it returns.
func Serve(handle func(Message) Body) {
	in := json.NewDecoder(os.Stdin)
	for {
		var message Message
		if err := in.Decode(&message); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		var reply Body
		switch {
		case message.Body.InReplyTo != 0:
			if replied := take(message.Body.InReplyTo); replied != nil {
				replied <- struct{}{}
			}
			continue
		case message.Body.Type == "init":
			self = message.Body.NodeID
		default:
			reply = handle(message)
		}
		reply.Type, reply.InReplyTo = message.Body.Type+"_ok", message.Body.MsgID
		send(message.Src, reply)
	}
}
