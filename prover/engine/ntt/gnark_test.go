package ntt

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"

	"github.com/consensys/gnark-crypto/field/babybear"
	bbfft "github.com/consensys/gnark-crypto/field/babybear/fft"
	"github.com/consensys/gnark-crypto/field/koalabear"
	kbfft "github.com/consensys/gnark-crypto/field/koalabear/fft"

	"rpp-node/prover/field"
)

// as lends v to gnark-crypto: both hold one Montgomery word an element.
func as[T any](v []field.Elem) []T { return unsafe.Slice((*T)(unsafe.Pointer(&v[0])), len(v)) }

// gnark is its forward transform by decimation in frequency, which takes natural order to
// bit-reversed order as ours does.
func gnark(f *field.Field, v []field.Elem, inverse bool) {
	switch {
	case f == field.KoalaBear && inverse:
		kbfft.NewDomain(uint64(len(v))).FFTInverse(as[koalabear.Element](v), kbfft.DIT)
	case f == field.KoalaBear:
		kbfft.NewDomain(uint64(len(v))).FFT(as[koalabear.Element](v), kbfft.DIF)
	case inverse:
		bbfft.NewDomain(uint64(len(v))).FFTInverse(as[babybear.Element](v), bbfft.DIT)
	default:
		bbfft.NewDomain(uint64(len(v))).FFT(as[babybear.Element](v), bbfft.DIF)
	}
}

// TestAgainstGnark compares both transforms of sizes on both sides of the kernels'
// thresholds.
func TestAgainstGnark(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 1))
	for _, f := range fields {
		for log := range 14 {
			v := random(rng, f, 1<<log)
			got, want := slices.Clone(v), slices.Clone(v)
			Forward(f, got)
			gnark(f, want, false)
			if !slices.Equal(got, want) {
				t.Errorf("%s 2^%d: forward differs from gnark-crypto's", f.Name(), log)
			}
			Inverse(f, got)
			if !slices.Equal(got, v) {
				t.Errorf("%s 2^%d: inverse does not undo forward", f.Name(), log)
			}
			got, want = slices.Clone(v), slices.Clone(v)
			Inverse(f, got)
			gnark(f, want, true)
			if !slices.Equal(got, want) {
				t.Errorf("%s 2^%d: inverse differs from gnark-crypto's", f.Name(), log)
			}
		}
	}
}

func BenchmarkForward(b *testing.B) {
	f := field.KoalaBear
	for _, log := range []int{10, 16, 20} {
		v := random(rand.New(rand.NewPCG(7, 5)), f, 1<<log)
		b.Run(fmt.Sprintf("2^%d", log), func(b *testing.B) {
			b.SetBytes(4 << log)
			for b.Loop() {
				Forward(f, v)
			}
		})
		b.Run(fmt.Sprintf("2^%d/gnark-crypto", log), func(b *testing.B) {
			d := kbfft.NewDomain(1 << log)
			b.SetBytes(4 << log)
			for b.Loop() {
				d.FFT(as[koalabear.Element](v), kbfft.DIF)
			}
		})
	}
}
