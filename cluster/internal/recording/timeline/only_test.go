package timeline

import (
	"slices"
	"testing"
	"time"
)

// A tenant sees only its own jobs, whether they are live or have ended. Its view does not change the views of other callers.
func TestOnlyHidesEndedAndLiveJobs(t *testing.T) {
	stream := NewStream(at(0))
	var live []*Work
	for job := range byte(4) {
		w := shortJob(at(10).Add(time.Duration(job) * time.Second))
		w.Job[0] = job
		if job < 2 {
			stream.Add(w)
		} else {
			live = append(live, w)
		}
	}
	recent := stream.Recent(at(15), live)
	for visible := range 16 {
		keep := func(job [32]byte) bool { return visible>>job[0]&1 == 1 }
		want := slices.DeleteFunc([]byte{0, 1, 2, 3}, func(job byte) bool { return !keep([32]byte{job}) })
		var got []byte
		for _, lane := range recent.Only(keep).Lanes(at(15), 10*time.Second, []string{"a/0"}).Lanes {
			for _, run := range lane.Runs {
				got = append(got, run.Job[0])
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the lanes show the jobs %v, want %v", got, want)
		}
	}
}
