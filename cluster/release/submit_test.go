package release

import (
	"io"
	"math/bits"
	"testing"
)

// Three of five decide, once, whichever way.
func TestSubmitWaitsForAQuorum(t *testing.T) {
	for failing := range uint(1 << 5) {
		s, want := NewSubmit(5), Propose
		if s.Admitted(nil); bits.OnesCount(failing) >= 3 {
			want = Forget
		}
		var said [2]int
		for voter := range 5 {
			answer := failing >> voter & 1
			said[answer]++
			if got := s.Stored([]error{nil, io.EOF}[answer]); said[answer] == 3 && got != want || said[answer] != 3 && got != Wait {
				t.Errorf("failing %05b, after voter %d: %d", failing, voter, got)
			}
		}
	}
}
