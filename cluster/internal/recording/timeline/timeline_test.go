package timeline

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

var update = flag.Bool("update", false, "write the golden file")

// sample is a coordinator's report of two requests; the second says that it began a year ago.
func sample() *rppv1.Timeline {
	var r Recorder
	began, now := time.Unix(100, 0), time.Unix(102, 0)
	lease := r.Add(&rppv1.Span{Kind: Lease, Device: "a/0"}, began, began)
	End(lease, now, "proved")
	r.Reported(lease, now, &internalv1.PartReport{Journal: &internalv1.Journal{Entries: []*internalv1.JournalEntry{
		{Name: "open", Conducted: true, Seat: 1, Shard: 1, AgoUs: 5e5, TookUs: 1e5, SentBytes: 7},
		{Name: "open", Conducted: true, Seat: 1, Shard: 3, AgoUs: 5e5, TookUs: 1e5},
		{Name: "fold", Conducted: true, Moved: "hedged", AgoUs: 3e13, TookUs: 9e13},
		{Name: "nobody's", Conducted: true, Seat: 2},
	}}}, []*internalv1.Seat{{Device: "a/0"}, {Device: "b/0"}})
	return r.Timeline(now, "")
}

func TestSteps(t *testing.T) {
	var got string
	for _, s := range sample().Spans[1:] {
		got += fmt.Sprintln(s.Name, s.Device, s.Shards, s.StartUs, s.DurationUs, s.SentBytes, s.Reason)
	}
	if want := "fold a/0 [0] 100000000 2000000 0 hedged\nopen b/0 [1 3] 101500000 100000 7 \n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestGolden(t *testing.T) {
	const file = "testdata/timeline_v1.bin"
	b, err := Encode(sample())
	if err == nil && *update {
		err = os.WriteFile(file, b, 0o644)
	}
	golden, readErr := os.ReadFile(file)
	got, decodeErr := Decode(golden)
	if err := errors.Join(err, readErr, decodeErr); err != nil || !bytes.Equal(b, golden) || !proto.Equal(got, sample()) {
		t.Fatalf("%v, %v", got, err)
	}
	for i := range b {
		flipped := bytes.Clone(b)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{flipped, b[:i]} {
			if _, err := Decode(damaged); !errors.Is(err, ErrFormat) {
				t.Fatalf("byte %d: %v", i, err)
			}
		}
	}
}
