//width:31

package poseidon2

import (
	"rpp-node/prover/field"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/poseidon2/internal/plan"
)

//go:generate go run ./internal/gen

// kernelSet are an instance's kernels, as far as the architecture has them.
type kernelSet struct {
	ifma      func(words *uint32, table *uint64, want uint64)
	few       func(words *uint32, table *uint64, want uint64) // of ifma, for fewLanes states
	narrow    narrowKernel                                    // AVX2 or NEON
	narrow512 narrowKernel                                    // AVX-512 without IFMA
	float     floatKernel                                     // AVX-512
}

// vectorised reports whether any kernels run.
func vectorised() bool { return kernels.Active() != kernels.Portable }

// usable reports whether the set has kernels and they run.
func (k *kernelSet) usable() bool { return k.narrow != nil && vectorised() }

// avx512 reports whether AVX-512 is the active set.
func avx512() bool { return kernels.Active() == kernels.AVX512 }

// wide reports whether the set has IFMA kernels and they run.
func (k *kernelSet) wide() bool { return k.ifma != nil && ifma() }

// narrowFor returns the kernel on 32-bit words for count states. States that fit one vector of AVX2
// stay with AVX2, because Skylake has three execution ports for such vectors and two for AVX-512.
func (k *kernelSet) narrowFor(count int) narrowKernel {
	if avx512() && count > fewLanes {
		return k.narrow512
	}
	return k.narrow
}

// permute permutes at least count states of s, or reports that there is no kernel.
func (k *kernelSet) permute(s *states, p *Perm, count int, w wanted) bool {
	switch {
	case !k.usable():
		return false
	case k.wide():
		k.ifma(&s[0], &p.table[0], uint64(w))
	default:
		k.narrowFor(count)(&s[0], &p.flat[0], count, uint64(w), p.FullRoundsHalf(), p.PartialRounds())
	}
	return true
}

// draws reports whether draw has a kernel.
func (k *kernelSet) draws(p *Perm) bool {
	return k.usable() && p.arranged.Degree == 3 && p.FullRoundsHalf() > 1
}

// draw permutes the states that s has come to, draws from them, and takes s to the next.
func (k *kernelSet) draw(s *searchBuffer, p *Perm) {
	if k.wide() {
		k.ifma(&s[0], &p.table[0], plan.Sampled)
		return
	}
	k.narrowFor(Lanes)(&s[0], &p.flat[0], Lanes, plan.Sampled, p.FullRoundsHalf(), p.PartialRounds())
	drawn := s.row(plan.DrawnRow)
	for l, v := range s.row(p.width - plan.Capacity - 1) {
		drawn[l] = p.f.Uint(field.Elem(v))
	}
}

// hasFew reports whether permuteFew has a kernel.
func (k *kernelSet) hasFew() bool { return k.wide() }

// permuteFew permutes the states of even numbers. It may write anything to the others.
func (k *kernelSet) permuteFew(s *states, p *Perm) { k.few(&s[0], &p.table[0], 0) }

// loads reports whether load has a kernel for blocks of rate elements.
func (k *kernelSet) loads(rate int) bool { return vectorised() && (rate == 16 || rate == 8) }

// load overwrites the first rate elements of all states by as many from each of Lanes
// rows, stride elements apart.
func (k *kernelSet) load(s *states, rate int, rows *field.Elem, stride int) {
	if avx512() {
		s.loadWide(rate, rows, stride)
	} else {
		s.loadNarrow(rate, rows, stride)
	}
}

// storeDigests writes the digests of all states, or reports that there is no kernel.
func storeDigests(dst []field.Elem, s *states) bool {
	_ = dst[Lanes*DigestLen-1]
	switch {
	case avx512():
		s.storeWide(dst)
	case vectorised():
		s.storeNarrow(dst)
	default:
		return false
	}
	return true
}
