package pipe

import (
	"encoding/binary"
	"fmt"
	"io"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/custom"
)

const digestBytes = 32

// newKey builds the key of a circuit whose values have arrived. The client's set-up has hashed them already, so the key
// begins with a level of the client's Merkle tree if possible.
func (c *call) newKey(s custom.Circuit) (cachedKey, error) {
	nodes, err := c.askForNodes(c.wantedNodes(s))
	if err != nil {
		return nil, err
	}
	if nodes != nil {
		return s.ImportKey(c.keyKind(s), c.dev, nodes)
	}
	key, err := s.NewKey(c.keyKind(s), c.dev)
	if err != nil {
		return nil, err
	}
	if err := key.CheckValues(c.dev); err != nil { // Wrong values must not stay in the cache.
		key.Release()
		return nil, err
	}
	return key, nil
}

// wantedNodes is the number of nodes for which newKey asks the client.
func (c *call) wantedNodes(s custom.Circuit) int {
	if c.leanKey == engine.KeyDivided {
		return 0
	}
	return s.ImportedNodes()
}

// askForNodes returns the level with so many nodes, or nil if the client cannot send it. A client that has gone is no
// error, because other calls may wait for the key.
func (c *call) askForNodes(count int) ([]merkle.Digest, error) {
	if count == 0 {
		return nil, nil
	}
	_ = writeFrame(c.socket, frameNeedNodes, binary.LittleEndian.AppendUint32(nil, uint32(ntt.Log(count)))) // the read fails too
	h, err := nextHeader(c.socket)
	if err != nil || h == (header{kind: frameNodes}) {
		return nil, nil
	}
	if h != (header{frameNodes, uint64(count) * digestBytes}) {
		return nil, fmt.Errorf("%w: a frame of type %d with %d bytes answers the request for %d Merkle nodes", errProtocol, h.kind, h.length, count)
	}
	nodes := make([]merkle.Digest, count)
	if _, err := io.ReadFull(c.socket, field.Bytes(merkle.Elements(nodes))); err != nil {
		return nil, nil
	}
	return nodes, nil
}
