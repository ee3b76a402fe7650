package admin

import (
	"os"
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/fsm"
)

// The golden state has three released jobs: the head of a history, the input of an unfinished append, and a
// job that no aggregation needs.
func TestBackupWithoutProofsKeepsWhatAggregationsNeed(t *testing.T) {
	f, err := os.Open("../../../../cluster/fsm/testdata/state.v5.snapshot")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	s, err := fsm.ReadSnapshot(f)
	if err != nil {
		t.Fatal(err)
	}
	var got []fsm.JobID
	for _, j := range (&backupCmd{}).jobsWithProofs(s) {
		got = append(got, j.ID)
	}
	if want := []fsm.JobID{s.Histories("")[0].Head, s.LiveAggregations()[0].JobAt(1)}; !slices.Equal(got, want) {
		t.Errorf("the backup has the proofs of %v, want %v", got, want)
	}
	if all := (&backupCmd{Proofs: true}).jobsWithProofs(s); len(all) != 3 {
		t.Errorf("a backup with all proofs has %d proofs, want 3", len(all))
	}
	var warnings strings.Builder
	for _, id := range got {
		warnOfHeads(&warnings, s, id)
	}
	if text := warnings.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, `history "größe" of tenant "zeta"`) {
		t.Errorf("the warnings for both proofs are %q", text)
	}
}
