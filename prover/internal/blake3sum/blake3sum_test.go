package blake3sum

import (
	"math/rand/v2"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/prover/internal/parallel"
)

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

// cut divides a message at random places. Some pieces are empty.
func cut(r *rand.Rand, message []byte) (pieces [][]byte) {
	for range r.IntN(6) {
		n := r.IntN(len(message)+1) >> r.IntN(12)
		pieces = append(pieces, message[:n:n])
		message = message[n:]
	}
	return append(pieces, message)
}

func TestDigestEqualsThatOfAnotherLibrary(t *testing.T) {
	r, data := rand.New(rand.NewPCG(1, 2)), randomBytes(9*segmentBytes)
	var sizes []int
	for _, unit := range []int{64, 1024, bufferBytes, segmentBytes} {
		for count := range 9 {
			sizes = append(sizes, max(0, count*unit-1), count*unit, count*unit+1, count*unit+r.IntN(unit))
		}
	}
	for _, size := range sizes {
		want := blake3.Sum256(data[:size])
		if Sum(parallel.On(1), data[:size]) != want {
			t.Errorf("%d bytes in one piece have another digest", size)
		}
		if pieces := cut(r, data[:size]); Sum(parallel.On(3), pieces...) != want {
			t.Errorf("%d bytes in %d pieces have another digest", size, len(pieces))
		}
	}
}

func TestWorkersShareTheMessage(t *testing.T) {
	tasks := 0
	Sum(func(n int, body func(from, to int)) {
		tasks += n
		body(0, n)
	}, make([]byte, 16<<20))
	if tasks < 64 {
		t.Errorf("16 MiB give %d tasks, which leaves some of 64 cores idle", tasks)
	}
}

func BenchmarkSum(b *testing.B) {
	data := randomBytes(64 << 20)
	for name, sum := range map[string]func(){
		"sequential library": func() { blake3.Sum256(data) },
		"one worker":         func() { Sum(parallel.On(1), data) },
		"two workers":        func() { Sum(parallel.On(2), data) },
	} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(data)))
			for b.Loop() {
				sum()
			}
		})
	}
}
