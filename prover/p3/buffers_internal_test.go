package p3

import (
	"slices"
	"testing"
	"time"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
)

// replaceMachine gives the keeper so much available memory, and returns a function that lets its oldest timer expire.
func replaceMachine(t *testing.T, availableBytes int64) (expire func()) {
	var timers []func()
	running.Lock()
	defer running.Unlock()
	available, after := buffers.available, buffers.after
	t.Cleanup(func() { buffers.available, buffers.after = available, after })
	buffers.available = func() int64 { return availableBytes }
	buffers.after = func(_ time.Duration, f func()) *time.Timer {
		timers = append(timers, f)
		return nil
	}
	dropBuffers()
	return func() {
		timers[0]()
		timers = timers[1:]
	}
}

func waitingBytes() int64 {
	mapped, _ := memory.Mapped()
	return mapped - memory.InUse()
}

const bufferBytes = 32 << 20

func useBuffer(t *testing.T, config Config) {
	t.Helper()
	err := config.withMemory(t.Context(), demand{mapped: bufferBytes}, func() error {
		memory.Put(memory.Get(bufferBytes / 4))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestBuffersStayOnlyIfMemoryIsPlentiful(t *testing.T) {
	for _, c := range []struct {
		name                   string
		available, limit, want int64
	}{
		{"plenty", 1 << 30, 0, bufferBytes},
		{"a full machine", 3 * bufferBytes, 0, 0},
		{"an unknown machine", 0, 0, 0},
		{"a limit", 1 << 30, 1 << 30, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			replaceMachine(t, c.available)
			useBuffer(t, Config{MemoryLimit: c.limit})
			if got := waitingBytes(); got != c.want {
				t.Errorf("%d bytes stay mapped, want %d", got, c.want)
			}
		})
	}
}

func TestBuffersExpireAfterTheLastCall(t *testing.T) {
	expire := replaceMachine(t, 1<<30)
	for _, want := range []int64{bufferBytes, 0} {
		if want != 0 {
			useBuffer(t, Config{})
			useBuffer(t, Config{})
		}
		if expire(); waitingBytes() != want {
			t.Errorf("%d bytes stay mapped, want %d", waitingBytes(), want)
		}
	}
}

func TestHidingProofLeavesOnlyZeros(t *testing.T) {
	const logRows, width = 12, 32
	for _, hiding := range []bool{false, true} {
		replaceMachine(t, 1<<30)
		b := air.NewBuilder(field.KoalaBear, "ones", width, 0)
		trace := matrix.New(1<<logRows, width)
		for c := range width {
			b.AssertBool(b.Main(c))
			trace.Row(c)[c] = field.KoalaBear.FromUint(1)
		}
		circuit, err := Compile(Config{Hiding: hiding}, b)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := circuit.Prove(t.Context(), Statement{LogHeights: []int{logRows}}, trace); err != nil {
			t.Fatal(err)
		}
		// Taking buffers of every size, from the largest down, gets all that wait.
		waiting, foundValues := waitingBytes(), false
		memory.Keep(1 << 40)
		for words := int(waiting / 4); !memory.InHeap(words); {
			before := waitingBytes()
			buffer := memory.Get(words)
			defer memory.Put(buffer)
			foundValues = foundValues || slices.ContainsFunc(buffer, func(w uint32) bool { return w != 0 })
			if waitingBytes() == before {
				words -= words / 8
			}
		}
		if waiting == 0 || foundValues == hiding {
			t.Errorf("hiding=%t: %d bytes stay mapped, and values are found: %t", hiding, waiting, foundValues)
		}
	}
}
