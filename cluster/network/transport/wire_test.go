package transport

import (
	"errors"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// sent remembers how much each write below TLS had.
type sent struct {
	net.Conn
	sizes []int
	err   error
}

func (s *sent) Write(p []byte) (int, error) {
	s.sizes = append(s.sizes, len(p))
	return len(p), s.err
}

func (s *sent) SetWriteDeadline(time.Time) error { return nil }

func TestRecordsAreSentTogether(t *testing.T) {
	const full = recordBytes
	for name, c := range map[string]struct{ records, sizes []int }{
		"short ones":               {[]int{100, 50}, []int{100, 50}},
		"full ones and the last":   {[]int{full, full, 100, 50}, []int{2*full + 100, 50}},
		"more than are held":       {append(slices.Repeat([]int{full}, heldCount), full, 1), []int{heldCount * full, full + 1}},
		"as many as are held":      {slices.Repeat([]int{full}, heldCount), []int{heldCount * full}},
		"several that TLS buffers": {[]int{full, full + 1}, []int{full, full + 1}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // where no time passes between the writes
				below := &sent{}
				w := &wire{Conn: below}
				for _, n := range c.records {
					if wrote, err := w.Write(make([]byte, n)); wrote != n || err != nil {
						t.Fatal(wrote, err)
					}
				}
				if !slices.Equal(below.sizes, c.sizes) {
					t.Errorf("sent %v, want %v", below.sizes, c.sizes)
				}
			})
		})
	}
}

// A full record is the last: it does not wait for one that may never come.
func TestLastFullRecordIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		below := &sent{}
		w := &wire{Conn: below}
		record := make([]byte, recordBytes)
		for i := range 2 { // the timer's first and second use
			w.Write(record)
			if len(below.sizes) != 2*i {
				t.Fatalf("sent %v at once", below.sizes)
			}
			w.SetWriteDeadline(time.Time{})
			if len(below.sizes) != 2*i+1 {
				t.Fatalf("the deadline is lifted: sent %v", below.sizes)
			}
			w.Write(record)
			time.Sleep(heldMax)
			synctest.Wait()
			if len(below.sizes) != 2*i+2 {
				t.Fatalf("nothing more was done: sent %v", below.sizes)
			}
		}
	})
}

// A record that got lost when its writer had gone on must not be followed by others.
func TestNothingFollowsALostRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := errors.New("broken")
		below := &sent{err: broken}
		w := &wire{Conn: below}
		if _, err := w.Write(make([]byte, recordBytes)); err != nil {
			t.Fatal(err)
		}
		w.SetWriteDeadline(time.Time{})
		below.err = nil
		for _, n := range []int{1, recordBytes, 1} {
			w.Write(make([]byte, n))
		}
		if _, err := w.Write([]byte{1}); !errors.Is(err, broken) || len(below.sizes) != 1 {
			t.Errorf("%v, sent %v", err, below.sizes)
		}
	})
}
