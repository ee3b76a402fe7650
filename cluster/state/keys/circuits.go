package keys

import (
	"context"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/store/keycache/lru"
)

// OpenCircuit checks a tenant's circuit against the cluster's limits, and returns what its registration
// records. It checks only the size of the values. Comparing them with their commitment is expensive, so
// it is left to the device that proves a job.
func OpenCircuit(body, values []byte) (fsm.CircuitBlobs, custom.Circuit, error) {
	s, err := openBody(body)
	if err != nil {
		return fsm.CircuitBlobs{}, nil, err
	}
	if want := s.ValuesBytes(); int64(len(values)) != want {
		return fsm.CircuitBlobs{}, nil, fault.New(fault.CodeCircuit, "there are %d bytes of preprocessed values, but the circuit needs %d", len(values), want)
	}
	blobs := registrationOf(body, s)
	if len(values) != 0 {
		blobs.ValuesDigest = fsm.DigestOf(values)
	}
	return blobs, s, nil
}

// OpenInPieces is OpenCircuit for values of which only the digests of the pieces are known.
func OpenInPieces(body []byte, pieces fsm.Pieces) (fsm.CircuitBlobs, error) {
	s, err := openBody(body)
	if err != nil {
		return fsm.CircuitBlobs{}, err
	}
	blobs := registrationOf(body, s)
	if !pieces.Covers(blobs.ValuesBytes) {
		return blobs, fault.New(fault.CodeCircuit, "the circuit has %d bytes of preprocessed values, which need one digest for every %d bytes", blobs.ValuesBytes, fsm.PieceBytes)
	}
	blobs.Pieces, blobs.ValuesDigest = pieces, pieces.Digest()
	return blobs, nil
}

// registrationOf returns the part of a registration that follows from the body.
func registrationOf(body []byte, s custom.Circuit) fsm.CircuitBlobs {
	blobs := fsm.CircuitBlobs{
		Fingerprint: fsm.DigestOf(body), BodyBytes: uint64(len(body)), ValuesBytes: uint64(s.ValuesBytes()), Shards: 1, Needs: uint64(s.Needs()),
	}
	if splitsWithoutProfile(s) {
		blobs.Shards = 1 << s.Scheme().FRI.LogBlowup
	}
	return blobs
}

// splitsWithoutProfile reports whether a circuit's jobs from before log version 6 can be split. The record's shards apply only to jobs
// that were accepted without a shape.
func splitsWithoutProfile(s custom.Circuit) bool {
	return s.Needs()&(capability.Hiding|capability.Degree8|capability.WideQuotient|^capability.Original) == 0
}

func openBody(body []byte) (custom.Circuit, error) {
	s, err := usercircuit.Registered(body)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	return s, nil
}

// systemBytes bounds the memory of a decoded circuit. Columns grow most when they are decoded, but only expression nodes
// and periodic values can fill a large body.
func systemBytes(bodyBytes int) int64 {
	return int64(min(12*bodyBytes, 4*bodyBytes+8<<20) + 256<<10)
}

// CircuitSource reads the blobs of registered circuits.
type CircuitSource interface {
	// Stored returns a blob from a voter's store, or from another voter, checked against its digest.
	Stored(ctx context.Context, blob fsm.Digest) ([]byte, error)
	// Leased downloads a blob from the leader under the lease of a grant. It does not check the digest.
	Leased(ctx context.Context, g *internalv1.Grant, blob fsm.Digest) ([]byte, error)
}

// Circuits keeps recently used registered circuits in memory, up to a fixed size. What it returns is
// shared and must not be modified. It does not know tenants: the caller must first check in the
// replicated state that the tenant has registered the circuit. It is safe for concurrent use.
type Circuits struct {
	source  CircuitSource
	systems *lru.Cache[fsm.Digest, custom.Circuit]
	leased  *lru.Cache[fsm.Digest, []byte]
}

// NewCircuits returns an empty cache.
func NewCircuits(source CircuitSource) *Circuits {
	return &Circuits{
		source:  source,
		systems: lru.New(lru.Options[fsm.Digest, custom.Circuit]{CapacityBytes: systemsBytes}),
		leased:  lru.New(lru.Options[fsm.Digest, []byte]{CapacityBytes: leasedBytes}),
	}
}

// Body returns the body of a registered circuit's definition. Only voters may call it.
func (c *Circuits) Body(ctx context.Context, fingerprint fsm.Digest) ([]byte, error) {
	return c.source.Stored(ctx, fingerprint)
}

// System returns a registered circuit, without its preprocessed values. Only voters may call it. The
// voter decodes and checks the body itself, so a leader cannot make it verify under another circuit.
func (c *Circuits) System(ctx context.Context, fingerprint fsm.Digest) (custom.Circuit, error) {
	s, release, err := c.systems.Acquire(ctx, fingerprint, func(ctx context.Context) (custom.Circuit, int64, error) {
		body, err := c.Body(ctx, fingerprint)
		if err != nil {
			return nil, 0, err
		}
		s, err := openBody(body)
		return s, systemBytes(len(body)), err
	})
	if err != nil {
		return nil, err
	}
	release() // the system is in the Go heap, so it stays valid for the caller
	return s, nil
}

// Leased returns the body and the preprocessed values of the circuit of a grant's job. values is nil if
// the circuit has none, or has them in pieces. A worker never writes them to its disk.
func (c *Circuits) Leased(ctx context.Context, g *internalv1.Grant) (body, values []byte, err error) {
	sp, err := spec.Decode(g.Spec)
	if err != nil {
		return nil, nil, fault.New(fault.CodeField, "grant: %w", err)
	}
	if n := len(g.CircuitValuesDigest); n != 0 && n != len(fsm.Digest{}) {
		return nil, nil, fault.New(fault.CodeField, "grant: the digest of the circuit's values has %d bytes", n)
	}
	if body, err = c.leasedBlob(ctx, g, sp.Fingerprint); err != nil || len(g.CircuitValuesDigest) == 0 || len(g.CircuitPieces) > 0 {
		return body, nil, err
	}
	values, err = c.leasedBlob(ctx, g, fsm.Digest(g.CircuitValuesDigest))
	return body, values, err
}

// Download returns a blob of the circuit of a grant's job, checked against its digest. It bypasses the cache.
func (c *Circuits) Download(ctx context.Context, g *internalv1.Grant, digest fsm.Digest) ([]byte, error) {
	b, err := c.source.Leased(ctx, g, digest)
	if err == nil && fsm.DigestOf(b) != digest {
		return nil, fault.New(fault.CodeCorrupt, "blob %s of a registered circuit: digest mismatch", digest)
	}
	return b, err
}

func (c *Circuits) leasedBlob(ctx context.Context, g *internalv1.Grant, digest fsm.Digest) ([]byte, error) {
	for {
		own := false
		b, release, err := c.leased.Acquire(ctx, digest, func(ctx context.Context) ([]byte, int64, error) {
			own = true
			b, err := c.Download(ctx, g, digest)
			return b, int64(cap(b)) + leasedOverheadBytes, err
		})
		if err == nil {
			release()
			return b, nil
		}
		// A download that was shared may have failed only because the lease of another job has ended.
		if own || ctx.Err() != nil {
			return nil, err
		}
	}
}
