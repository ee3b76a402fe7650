package keys

import (
	"bytes"
	"context"
	"encoding/binary"
	"os"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
)

// sampleCircuit returns the blobs of a circuit with preprocessed columns.
func sampleCircuit(t *testing.T) (body, values []byte) {
	t.Helper()
	file, err := os.ReadFile("../../../prover/definition/testdata/08-batch-babybear-poseidon2.circuit")
	if err != nil {
		t.Fatal(err)
	}
	s, err := definition.Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	return definition.EncodeBody(s), definition.EncodeValues(s)
}

// countingSource is a CircuitSource that counts its reads.
type countingSource struct {
	blobs map[fsm.Digest][]byte
	reads int
}

func (s *countingSource) Stored(_ context.Context, d fsm.Digest) ([]byte, error) {
	s.reads++
	if b := s.blobs[d]; b != nil {
		return b, nil
	}
	return nil, fault.New(fault.CodeNotFound, "blob %s", d)
}

func (s *countingSource) Leased(ctx context.Context, _ *internalv1.Grant, d fsm.Digest) ([]byte, error) {
	return s.Stored(ctx, d)
}

func grantFor(fingerprint fsm.Digest, valuesDigest []byte) *internalv1.Grant {
	sp := &spec.Spec{
		Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: "poseidon2", Field: "babybear",
		Fingerprint: fingerprint, Tenant: "acme", LogHeights: []int{3},
	}
	return &internalv1.Grant{Spec: sp.Encode(), CircuitValuesDigest: valuesDigest}
}

func TestRegisteredNames(t *testing.T) {
	id := fsm.VariantID{Family: spec.Registered}
	if !id.IsRegistered() || Since(id) != fsm.CircuitsVersion || ClassOf(id.Family) != ClassOf("transaction") {
		t.Errorf("registered %v, since version %d, class %s", id.IsRegistered(), Since(id), ClassOf(id.Family))
	}
}

func TestOpenCircuit(t *testing.T) {
	body, values := sampleCircuit(t)
	blobs, s, err := OpenCircuit(body, values)
	if err != nil {
		t.Fatal(err)
	}
	if blobs.Fingerprint != s.Fingerprint() || blobs.ValuesDigest != fsm.DigestOf(values) || blobs.Bytes() != uint64(len(body)+len(values)) || blobs.Shards == 0 || blobs.Needs == 0 {
		t.Errorf("blobs %+v", blobs)
	}
	for name, c := range map[string][2][]byte{
		"truncated body": {body[:len(body)-1], values}, "no values": {body, nil}, "more values": {body, append(bytes.Clone(values), 0, 0, 0, 0)},
	} {
		if _, _, err := OpenCircuit(c[0], c[1]); !fault.Is(err, fault.CodeCircuit) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestSystemIsDecodedOnce(t *testing.T) {
	body, _ := sampleCircuit(t)
	source := &countingSource{}
	c := NewCircuits(source)
	if _, err := c.System(t.Context(), fsm.DigestOf(body)); !fault.Is(err, fault.CodeNotFound) {
		t.Fatalf("a missing circuit: %v", err)
	}
	*source = countingSource{blobs: map[fsm.Digest][]byte{fsm.DigestOf(body): body}}
	first, err := c.System(t.Context(), fsm.DigestOf(body))
	if again, _ := c.System(t.Context(), fsm.DigestOf(body)); err != nil || first != again || source.reads != 1 {
		t.Errorf("%d reads, %v", source.reads, err)
	}
}

func TestLeasedBlobsAreChecked(t *testing.T) {
	body, values := []byte("body"), []byte("values")
	fingerprint, digest := fsm.DigestOf(body), fsm.DigestOf(values)
	source := &countingSource{blobs: map[fsm.Digest][]byte{fingerprint: body, digest: []byte("other values")}}
	c, g := NewCircuits(source), grantFor(fingerprint, digest[:])
	if _, _, err := c.Leased(t.Context(), g); !fault.Is(err, fault.CodeCorrupt) {
		t.Errorf("wrong values: %v", err)
	}
	source.blobs[digest] = values
	for range 2 {
		if b, v, err := c.Leased(t.Context(), g); err != nil || !bytes.Equal(b, body) || !bytes.Equal(v, values) || source.reads != 3 {
			t.Errorf("%q and %q after %d downloads: %v", b, v, source.reads, err)
		}
	}
	if _, _, err := c.Leased(t.Context(), grantFor(fingerprint, digest[:5])); !fault.Is(err, fault.CodeField) {
		t.Errorf("a short digest: %v", err)
	}
}

func TestLeasedBlobsStayBounded(t *testing.T) {
	source := &countingSource{blobs: map[fsm.Digest][]byte{}}
	c := NewCircuits(source)
	use := func(i uint32) {
		body := binary.LittleEndian.AppendUint32(nil, i)
		source.blobs[fsm.DigestOf(body)] = body
		if _, _, err := c.Leased(t.Context(), grantFor(fsm.DigestOf(body), nil)); err != nil {
			t.Fatal(err)
		}
	}
	const count = 10_000
	for i := range uint32(count) {
		use(i)
	}
	if use(count - 1); source.reads != count {
		t.Error("the newest circuit was downloaded again")
	}
	if use(count - leasedBytes/leasedOverheadBytes - 1); source.reads != count+1 {
		t.Error("more circuits are kept than the limit allows")
	}
}
