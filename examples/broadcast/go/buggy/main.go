// A broadcast node that sends each neighbour batches of new values, and repeats a batch until it is acknowledged.
// It loses values because the batch and the queue share an array.
package main

import (
	"log"
	"sync"
	"time"

	"example.com/broadcast/node"
)

var (
	mu     sync.Mutex
	seen   = map[int]bool{}
	values = []int{}
	queues = map[string][]int{}
)

func learn(value int, from string) {
	if seen[value] {
		return
	}
	seen[value] = true
	values = append(values, value)
	for peer := range queues {
		if peer != from {
			queues[peer] = append(queues[peer], value)
		}
	}
}

func gossip(peer string) {
	for range time.Tick(100 * time.Millisecond) {
		mu.Lock()
		batch := queues[peer]
		queues[peer] = batch[:0]
		mu.Unlock()
		for len(batch) > 0 && !node.RPC(peer, node.Body{Type: "gossip", Messages: batch}, time.Second) {
			log.Printf("sending %v to %s again", batch, peer)
		}
	}
}

func main() {
	log.SetFlags(0)
	node.Serve(func(request node.Message) (reply node.Body) {
		mu.Lock()
		defer mu.Unlock()
		switch body := request.Body; body.Type {
		case "topology":
			for _, peer := range body.Topology[request.Dest] {
				queues[peer] = nil
				go gossip(peer)
			}
		case "broadcast":
			learn(*body.Message, request.Src)
		case "gossip":
			for _, value := range body.Messages {
				learn(value, request.Src)
			}
		case "read":
			reply.Messages = values
		}
		return reply
	})
}
