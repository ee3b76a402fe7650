package memory

import (
	"slices"
	"testing"
)

func TestWipeClearsOnlyWaitingBuffersAndKeepsThem(t *testing.T) {
	Trim()
	defer Trim()
	waiting, used := Get(minWords), Get(minWords)
	defer Put(used)
	waiting[0], waiting[minWords-1], used[7] = 1, 2, 3
	Put(waiting)
	Wipe()
	again := Get(minWords)
	defer Put(again)
	if &again[0] != &waiting[0] || slices.Max(again) != 0 || used[7] != 3 {
		t.Errorf("kept: %v, largest word left: %d, word of the buffer in use: %d", &again[0] == &waiting[0], slices.Max(again), used[7])
	}
}
