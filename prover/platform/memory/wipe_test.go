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

func TestWipeClearsTheUnusedEndOfAReusedBuffer(t *testing.T) {
	Trim()
	defer Trim()
	const long, short = 5 * minWords, 4*minWords + 9
	first := Get(long)
	first[short-1], first[short], first[long-1] = 1, 2, 3
	Put(first)
	reused := Get(short)
	defer Put(reused)
	Wipe()
	if &reused[0] != &first[0] || reused[short-1] != 1 || slices.Max(first[short:]) != 0 {
		t.Errorf("reused: %v, last word in use: %d, largest word after it: %d", &reused[0] == &first[0], reused[short-1], slices.Max(first[short:]))
	}
}
