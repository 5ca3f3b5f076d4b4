package main

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/libp2p/go-libp2p"
	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
)

const (
	topicName = "events"
	dials     = 4
	// The default queues of 32 messages would drop messages long before the CPU is busy.
	queueLength = 4096
)

type options struct {
	Contender string
	Index     byte
	Host      string
	Earlier   []string
	Favours   string
}

// openGossipsub joins one topic with signed messages over QUIC, with the mesh of ../gossipsub.mjs. The host has no
// discovery, relay or resource manager.
func openGossipsub(given options, onMessage func([]byte)) (address string, publish func([]byte)) {
	ctx := context.Background()
	host := must(libp2p.New(
		libp2p.ListenAddrStrings(fmt.Sprintf("/ip4/%s/udp/0/quic-v1", given.Host)),
		libp2p.Transport(quic.NewTransport),
		libp2p.ResourceManager(&network.NullResourceManager{}),
		libp2p.DisableRelay(),
		libp2p.DisableMetrics(),
	))
	params := pubsub.DefaultGossipSubParams()
	if given.Favours == "cost" {
		params.D, params.Dlo, params.Dhi, params.Dout = 4, 3, 6, 1
	}
	router := must(pubsub.NewGossipSub(ctx, host,
		pubsub.WithGossipSubParams(params),
		pubsub.WithFloodPublish(given.Favours == "delay"),
		pubsub.WithMessageSignaturePolicy(pubsub.StrictSign),
		pubsub.WithPeerOutboundQueueSize(queueLength),
		pubsub.WithValidateQueueSize(queueLength),
	))
	topic := must(router.Join(topicName))
	subscription := must(topic.Subscribe(pubsub.WithBufferSize(queueLength)))
	go func() {
		for {
			onMessage(must(subscription.Next(ctx)).Data)
		}
	}()
	for _, other := range rand.Perm(len(given.Earlier))[:min(dials, len(given.Earlier))] {
		check(host.Connect(ctx, *must(peer.AddrInfoFromString(given.Earlier[other]))))
	}
	// A refused message counts as lost.
	publish = func(message []byte) { _ = topic.Publish(ctx, message) }
	return fmt.Sprintf("%s/p2p/%s", host.Addrs()[0], host.ID()), publish
}
