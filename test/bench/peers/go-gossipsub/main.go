// A member of the benchmark on go-libp2p-pubsub. It runs those commands of ../member.mjs that send and count messages,
// and has the same layout of a message. Each line of the input is a command, and each line of the output is an answer.
package main

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log"
	mathrand "math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"
)

// A message begins with its round, its sender, and the microseconds at which it was due. Random bytes fill the rest.
const (
	roundAt   = 0
	senderAt  = 1
	timeAt    = 2
	timeBytes = 6
	timeMask  = 1<<(8*timeBytes) - 1
)

type member struct {
	index byte
	send  func(message []byte)

	mutex         sync.Mutex
	round         byte
	delaysMs      []float32
	receivedCount int
}

type steadyLoad struct {
	Bytes      int
	IntervalMs float64
	DurationMs float64
}

func main() {
	var self member
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var request struct {
			Command  string
			Argument json.RawMessage
		}
		check(input.Decode(&request))
		check(output.Encode(map[string]any{"result": self.run(request.Command, request.Argument)}))
	}
}

func (m *member) run(command string, argument json.RawMessage) any {
	switch command {
	case "open":
		return m.open(decode[options](argument))
	case "sendOne":
		m.send(m.newMessage(decode[int](argument), time.Now()))
		return nil
	case "sendSteadily":
		return m.sendSteadily(decode[steadyLoad](argument))
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	switch command {
	case "begin":
		m.round = decode[byte](argument)
		m.delaysMs = []float32{}
		return nil
	case "delays":
		return slices.Clone(m.delaysMs)
	case "received":
		return m.receivedCount
	}
	panic(fmt.Sprintf("unknown command %q", command))
}

func (m *member) open(given options) any {
	m.index = given.Index
	var address string
	if given.Contender == "go-gossipsub-batches" {
		var publish func([]byte)
		address, publish = openGossipsub(given, func(batch []byte) { splitBatch(batch, m.onMessage) })
		m.send = (&batcher{publish: publish}).add
	} else {
		address, m.send = openGossipsub(given, m.onMessage)
	}
	return map[string]any{"address": address, "pid": os.Getpid()}
}

// sendSteadily returns the number of offered messages. A delay counts from when the message was due, so a sender that
// falls behind gains nothing.
func (m *member) sendSteadily(load steadyLoad) int {
	start := time.Now()
	count := 0
	for dueMs := mathrand.Float64() * load.IntervalMs; dueMs < load.DurationMs; dueMs += load.IntervalMs {
		due := start.Add(time.Duration(dueMs * float64(time.Millisecond)))
		time.Sleep(time.Until(due))
		m.send(m.newMessage(load.Bytes, due))
		count++
	}
	return count
}

func (m *member) newMessage(bytes int, due time.Time) []byte {
	message := make([]byte, bytes)
	rand.Read(message)
	message[roundAt] = m.round
	message[senderAt] = m.index
	for i := range timeBytes {
		message[timeAt+i] = byte(due.UnixMicro() >> (8 * (timeBytes - 1 - i)))
	}
	return message
}

func (m *member) onMessage(message []byte) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.receivedCount++
	if message[roundAt] != m.round || message[senderAt] == m.index {
		return
	}
	var dueUs int64
	for _, part := range message[timeAt : timeAt+timeBytes] {
		dueUs = dueUs<<8 | int64(part)
	}
	m.delaysMs = append(m.delaysMs, float32(time.Now().UnixMicro()&timeMask-dueUs)/1000)
}

func decode[T any](argument json.RawMessage) (value T) {
	check(json.Unmarshal(argument, &value))
	return value
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
