package api

import (
	"bytes"
	"context"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

func TestOnlyARecycledBodyIsOverwritten(t *testing.T) {
	var buffers bufferPool
	read := func(fill byte, size int) *call {
		sent := bytes.Repeat([]byte{fill}, size)
		r, c := httptest.NewRequest("POST", "/", bytes.NewReader(sent)), &call{route: new(route)}
		r.Header.Set("Content-Type", "application/proto")
		if c.readBulk(r, &buffers); !bytes.Equal(c.bulkBody, sent) {
			t.Fatalf("body %d was not read as it was sent", fill)
		}
		return c
	}
	kept, recycled := read(1, 5*bulkBytesMin), read(2, 5*bulkBytesMin)
	for range 2 {
		BodyRecycler(context.WithValue(ctx, callKey{}, recycled))()
	}
	next, last := read(3, 5*bulkBytesMin+9), read(4, 5*bulkBytesMin)
	if kept.bulkBody[0] != 1 || recycled.bulkBody[0] != 3 || next.bulkBody[0] != 3 || last.bulkBody[0] != 4 {
		t.Errorf("the bodies begin with %d, %d, %d and %d, want 1, 3, 3 and 4", kept.bulkBody[0], recycled.bulkBody[0], next.bulkBody[0], last.bulkBody[0])
	}
}

func TestBufferPoolIsBoundedInSizeAndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var buffers bufferPool
		for range 3 {
			buffers.put(make([]byte, pooledBytesMax/2))
		}
		if small := buffers.get(bulkBytesMin); cap(small) > 2*bulkBytesMin || buffers.bytes != pooledBytesMax {
			t.Errorf("a small body occupies %d bytes, and %d bytes are kept", cap(small), buffers.bytes)
		}
		time.Sleep(pooledBufferTTL)
		if synctest.Wait(); buffers.bytes != 0 || len(buffers.idle) != 0 {
			t.Errorf("%d bytes are still kept", buffers.bytes)
		}
	})
}

func isWiped(b []byte) bool { return len(b) > 0 && bytes.Count(b, []byte{0}) == len(b) }

func TestSecretBodyOfAnySizeIsWiped(t *testing.T) {
	for _, size := range []int{1, 5000, bulkBytesMin, 5 * bulkBytesMin} {
		var buffers bufferPool
		r, c := httptest.NewRequest("POST", "/", bytes.NewReader(bytes.Repeat([]byte{7}, size))), &call{route: routes[string(identity.JobSubmit)]}
		r.Header.Set("Content-Type", "application/proto")
		c.readBulk(r, &buffers)
		if BodyRecycler(context.WithValue(ctx, callKey{}, c))(); !isWiped(c.bulkBody) {
			t.Errorf("a body of %d bytes is not wiped", size)
		}
	}
}

// The buffers that a server keeps include those that a body has outgrown.
func TestRefusedOrBrokenUploadLeavesNoWitness(t *testing.T) {
	w, n := solo(t)
	witness := bytes.Repeat([]byte{7}, 5*bulkBytesMin)
	_, err := w.client(identity.Validator, "acme", n).Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "unknown", Witness: witness})
	wantFault(t, err, fault.CodeFamily)
	if _, err := readDeclared(bytes.NewReader(witness), 2*len(witness), &n.buffers); err == nil {
		t.Error("half of a body was accepted")
	}
	n.buffers.mu.Lock()
	defer n.buffers.mu.Unlock()
	if n.buffers.bytes < 3*len(witness) {
		t.Errorf("only %d bytes are kept, so both bodies cannot be among them", n.buffers.bytes)
	}
	for _, p := range n.buffers.idle {
		if !isWiped(p.buffer[:cap(p.buffer)]) {
			t.Errorf("a kept buffer of %d bytes is not wiped", cap(p.buffer))
		}
	}
}
