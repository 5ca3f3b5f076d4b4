package main

import (
	"encoding/binary"
	"sync"
	"time"
)

// Starling's batches have this size at most, and about this pause when 16 members send.
const (
	maxBatchBytes = 16_000
	batchPause    = 100 * time.Millisecond
	lengthBytes   = 2
)

// A batcher publishes a lone message at once. The messages that follow within the pause share one signature.
type batcher struct {
	publish func(batch []byte)

	mutex     sync.Mutex
	batch     []byte
	isPausing bool
}

func (b *batcher) add(message []byte) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.batch)+lengthBytes+len(message) > maxBatchBytes {
		b.flush()
	}
	b.batch = append(binary.BigEndian.AppendUint16(b.batch, uint16(len(message))), message...)
	if !b.isPausing {
		b.flushAndPause()
	}
}

func (b *batcher) flushAndPause() {
	b.flush()
	b.isPausing = true
	time.AfterFunc(batchPause, func() {
		b.mutex.Lock()
		defer b.mutex.Unlock()
		b.isPausing = false
		if len(b.batch) > 0 {
			b.flushAndPause()
		}
	})
}

func (b *batcher) flush() {
	b.publish(b.batch)
	b.batch = nil
}

func splitBatch(batch []byte, onMessage func([]byte)) {
	for len(batch) > 0 {
		end := lengthBytes + int(binary.BigEndian.Uint16(batch))
		onMessage(batch[lengthBytes:end])
		batch = batch[end:]
	}
}
