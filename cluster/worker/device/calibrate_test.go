package device

import (
	"testing"
	"time"
)

func TestDisturbedSampleDoesNotCount(t *testing.T) {
	var fastest Usage
	for _, sample := range []Usage{{Wall: 4 * time.Second, Cells: 100}, {Wall: 2 * time.Second, Cells: 200}, {Wall: time.Second, Cells: 50}} {
		fastest = faster(fastest, sample)
	}
	if fastest.Wall != 2*time.Second || fastest.Cells != 200 {
		t.Errorf("%d cells in %v, want 200 in 2s", fastest.Cells, fastest.Wall)
	}
}
