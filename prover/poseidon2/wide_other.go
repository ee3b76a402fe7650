//go:build !amd64

package poseidon2

import "rpp-node/prover/field"

func ifma() bool { return false }

func (s *states) loadWide(int, *field.Elem, int) {}

func (s *states) storeWide([]field.Elem) {}

func (s *Segment) fetch(_, _ int) {}
