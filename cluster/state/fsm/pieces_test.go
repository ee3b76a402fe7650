package fsm

import (
	"testing"

	"rpp-node/cluster/fault"
)

func putPieces(tenant string, circuit int, valuesBytes uint64) *PutCircuit {
	c := putSized(tenant, circuit, valuesBytes)
	for i := range (valuesBytes + PieceBytes - 1) / PieceBytes {
		piece := Digest{byte(circuit), byte(i), byte(i >> 8), 2}
		c.Pieces += Pieces(piece[:])
	}
	c.ValuesDigest = c.Pieces.Digest()
	return c
}

func TestPiecesAreChecked(t *testing.T) {
	if r := labOf(HeavyVersion - 1).do(putPieces("a", 1, PieceBytes)); !fault.Is(r.Err, fault.CodeNotFinalised) {
		t.Errorf("before the upgrade is finalised: %v", r.Err)
	}
	for name, change := range map[string]func(*PutCircuit){
		"another size":   func(c *PutCircuit) { c.ValuesBytes++ },
		"another digest": func(c *PutCircuit) { c.ValuesDigest[0]++ },
	} {
		c := putPieces("a", 1, PieceBytes)
		change(c)
		if r := circuitLab().do(c); !fault.Is(r.Err, fault.CodeField) {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}

func TestLargestValuesAreKeptUntilTheQuotaEvictsThem(t *testing.T) {
	const largest = MaxPieces * PieceBytes
	const fitting = MaxTenantCircuitBytes*PiecesDiscount/largest - 1 // The bodies count too.
	l := circuitLab()
	for circuit := range fitting + 1 {
		l.accept(t, putPieces("a", circuit, largest))
	}
	l.sound(t)
	blobs := 0
	l.s.References(func(kind ArtifactKind, _ Digest) {
		if kind == CircuitArtifact {
			blobs++
		}
	})
	if l.has("a", 0) || blobs != fitting*(1+MaxPieces) {
		t.Errorf("%d circuits have %d blobs", len(l.s.circuits), blobs)
	}
	gone := putPieces("a", 1, largest).Pieces.At(MaxPieces - 1)
	if lost := l.s.FailLost("test", func(_ ArtifactKind, d Digest) bool { return d != gone }); len(lost.Circuits) != 1 || l.has("a", 1) {
		t.Errorf("a backup without one piece loses %d circuits", len(lost.Circuits))
	}
}
