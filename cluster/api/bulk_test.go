package api

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func encodedSubmission(t *testing.T, tenant string, witnessBytes int) []byte {
	b, err := proto.Marshal(&rppv1.SubmitRequest{
		Tenant: tenant, Family: "state", IdempotencyKey: "key", Witness: bytes.Repeat([]byte(tenant[:1]), witnessBytes), Statement: []byte(tenant),
	})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestUnmarshalSharingAgreesWithProtobuf(t *testing.T) {
	large, other, small := encodedSubmission(t, "a", bulkBytesMin), encodedSubmission(t, "b", bulkBytesMin+1), encodedSubmission(t, "c", 5)
	inputs := [][]byte{nil, large, small, slices.Concat(large, other), slices.Concat(large, small), slices.Concat(small, large), large[:len(large)/2]}
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		b := slices.Clone(large)
		b[(len(b)-16+random.IntN(32))%len(b)] = byte(random.Uint32()) // The tags and lengths are at both ends.
		inputs = append(inputs, b)
	}
	for i, b := range inputs {
		var got, want rppv1.SubmitRequest
		err, wantErr := unmarshalSharing(b, &got), proto.Unmarshal(b, &want)
		if (err == nil) != (wantErr == nil) || err == nil && !proto.Equal(&got, &want) {
			t.Errorf("input %d: the message or the error %v differs from protobuf's (%v)", i, err, wantErr)
		}
	}

	var m rppv1.SubmitRequest
	if err := unmarshalSharing(large, &m); err != nil {
		t.Fatal(err)
	}
	if large[len(large)/2]++; !bytes.Contains(m.Witness, []byte("b")) || cap(m.Witness) != len(m.Witness) {
		t.Error("the witness must share exactly its own bytes of the body")
	}
}

func TestReadDeclaredAllocatesAsBytesArrive(t *testing.T) {
	const declared = 1 << 30
	sent := bytes.Repeat([]byte("0123456789"), 1000)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := readDeclared(bytes.NewReader(sent), declared, new(bufferPool))
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, io.ErrUnexpectedEOF) || allocated > declared/8 {
		t.Errorf("a short body gave the error %v, and allocated %d bytes", err, allocated)
	}
	if b, err := readDeclared(bytes.NewReader(sent), len(sent), new(bufferPool)); err != nil || !bytes.Equal(b, sent) {
		t.Errorf("a whole body gave %d bytes and the error %v", len(b), err)
	}
}
