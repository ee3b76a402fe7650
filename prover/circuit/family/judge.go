package family

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// MaxSystems bounds the systems that a Verifier keeps, least recently used first to go:
// each family has a few variants, and a node has one chain.
const MaxSystems = 32

// Verifier judges proof files. It keeps the systems that it has made. Safe for concurrent
// use.
type Verifier struct {
	floor float64
	own   []soundness.Profile

	mu      sync.Mutex
	systems []*knownSystem // guarded by mu; most recently used last
}

// knownSystem is the system of a key on a chain, and the judgements that it was used for.
type knownSystem struct {
	*system.System
	variant     *circuit.Variant
	fingerprint key.Digest
	chainID     uint64

	mu      sync.Mutex
	settled []*Judgement // guarded by mu; one for each of the key's few lists of heights
}

// NewVerifier returns a verifier that accepts no fewer proven bits than floor. It accepts keys with the parameters of own
// profiles, besides those of this release.
func NewVerifier(floor float64, own ...soundness.Profile) *Verifier {
	return &Verifier{floor: floor, own: own}
}

// Judge decides whether a proof file is what the spec asks for. vk is the key that the
// judge holds under the spec's fingerprint, wherever it came from: it counts only if this
// program derives the same. A file that is not is a *Rejection; any other
// error is about the key or the spec, and says nothing of the file. No input makes it
// panic.
func (v *Verifier) Judge(vk *key.Verifying, s *spec.Spec, proofFile []byte) error {
	if err := CheckSpec(vk, s); err != nil {
		return err
	}
	f, err := container.Decode(proofFile)
	if err != nil {
		return &engine.Rejection{Code: engine.CodeFile, Err: err}
	}
	for _, c := range []struct {
		code       engine.Code
		have, want string
	}{
		{engine.CodeFamily, f.Family, s.Family}, {CodeVariant, f.Variant, s.Variant}, {CodeProfile, f.Profile, s.Profile},
		{engine.CodeHash, f.Hash, s.Hash}, {engine.CodeField, f.Field, s.Field},
	} {
		if c.have != c.want {
			return reject(c.code, "the proof has %q, but the spec has %q", c.have, c.want)
		}
	}
	switch {
	case f.ChainID != s.ChainID:
		return reject(CodeChain, "the proof is bound to chain %d, but the spec is for chain %d", f.ChainID, s.ChainID)
	case f.Fingerprint != s.Fingerprint:
		return reject(engine.CodeFingerprint, "the proof names key %x, but the spec names key %x", f.Fingerprint, s.Fingerprint)
	case !slices.EqualFunc(f.Publics, s.Publics, slices.Equal):
		return reject(engine.CodePublics, "the proof's public values differ from those in the spec")
	}
	if err := vk.CheckHeights(f.LogHeights); err != nil {
		return &engine.Rejection{Code: CodeHeights, Err: err}
	}
	sys, err := v.system(vk, key.Digest(s.Fingerprint), s.ChainID)
	if err != nil {
		return err
	}
	j, err := sys.settle(vk, f.LogHeights, v.floor)
	if err != nil {
		return rejected(err)
	}
	return rejected(j.Verify(f.Publics, f.Proof))
}

// settle finds or makes the judgement of heights that the key lists: to bound the bits of
// a proof takes a fifth of the time of verifying it.
func (k *knownSystem) settle(vk *key.Verifying, heights []int, floor float64) (*Judgement, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, j := range k.settled {
		if slices.Equal(j.heights, heights) {
			return j, nil
		}
	}
	r, err := acceptable(vk, k.System, heights, floor)
	if err != nil {
		return nil, err
	}
	j := &Judgement{Report: r, sys: k.System, variant: k.variant, chainID: k.chainID, heights: heights}
	k.settled = append(k.settled, j)
	return j, nil
}

// system finds or makes the system of a key, whose fingerprint the caller has, on a chain.
func (v *Verifier) system(vk *key.Verifying, fp key.Digest, chainID uint64) (*knownSystem, error) {
	if s := v.known(fp, chainID); s != nil {
		return s, nil
	}
	sys, variant, err := derive.System(vk, chainID, v.own...)
	if err != nil {
		return nil, err
	}
	s := &knownSystem{System: sys, variant: variant, fingerprint: fp, chainID: chainID}
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.systems) == MaxSystems {
		v.systems = slices.Delete(v.systems, 0, 1)
	}
	v.systems = append(v.systems, s)
	return s, nil
}

func (v *Verifier) known(fp key.Digest, chainID uint64) *knownSystem {
	v.mu.Lock()
	defer v.mu.Unlock()
	for i, c := range v.systems {
		if c.fingerprint == fp && c.chainID == chainID {
			v.systems = append(slices.Delete(v.systems, i, i+1), c)
			return c
		}
	}
	return nil
}

// CheckMinVersion returns a *Rejection if the key's circuit is superseded and below the minimum.
// The minimum 0 refuses every superseded circuit.
func CheckMinVersion(vk *key.Verifying, minimum uint32) error {
	v, err := circuit.Find(vk.Family, vk.Variant, vk.Version)
	if err != nil {
		return err
	}
	if err := v.CheckMinVersion(minimum); err != nil {
		return &engine.Rejection{Code: CodeMinVersion, Err: err}
	}
	return nil
}

func reject(code engine.Code, format string, args ...any) error {
	return &engine.Rejection{Code: code, Err: fmt.Errorf(format, args...)}
}

// rejected gives the verifier's errors, and the floor's, their place among rejections.
func rejected(err error) error {
	var v *verifier.Error
	var below *soundness.BelowFloorError
	switch {
	case errors.As(err, &v):
		return &engine.Rejection{Code: engine.Code(v.Code), Err: v.Err}
	case errors.As(err, &below):
		return &engine.Rejection{Code: CodeFloor, Err: err}
	}
	return err
}
