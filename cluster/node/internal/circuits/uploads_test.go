package circuits

import (
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

func TestUploadTrustsOnlyPiecesThatAQuorumStillHas(t *testing.T) {
	const pause = 25 * time.Second // The upload takes seven hours.
	blobs := fsm.CircuitBlobs{Pieces: fsm.Pieces(strings.Repeat("x", 32*fsm.MaxPieces))}
	now := stamp{time.Unix(1000, 0), []fsm.NodeID{{1}}}
	var all uploads
	u, err := all.begin(uploadKey{}, blobs, now.at, func() error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	for next := range fsm.MaxPieces {
		now.at = now.at.Add(pause)
		if all.find(uploadKey{}, now.at) != u {
			t.Fatalf("the upload has expired before piece %d", next)
		}
		for _, index := range slices.Concat(u.ageing(now.at), []int{next}) {
			u.record(index, now)
		}
	}
	for name, c := range map[string]struct {
		now     stamp
		has     bool
		missing int
	}{
		"at its end":          {now, true, 0},
		"after a loss":        {now, false, fsm.MaxPieces},
		"with other voters":   {stamp{now.at, []fsm.NodeID{{2}}}, true, fsm.MaxPieces},
		"after the pins' end": {stamp{now.at.Add(artifact.DefaultPin), now.voters}, true, fsm.MaxPieces},
	} {
		if got := len(u.missing(c.now, func(fsm.Digest) bool { return c.has })); got != c.missing {
			t.Errorf("%s, the upload lacks %d pieces, want %d", name, got, c.missing)
		}
	}
}
