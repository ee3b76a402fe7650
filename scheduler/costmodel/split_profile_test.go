package costmodel

import (
	"slices"
	"testing"
)

func TestCut(t *testing.T) {
	cosets := SplitProfile{Blocks: 4, Repeated: 0.1, Extension: 0.2}
	equal := func(n int) []Member { return slices.Repeat([]Member{{MaxBlocks: 4, Slowness: 1}}, n) }
	for name, c := range map[string]struct {
		profile SplitProfile
		members []Member
		want    []int
	}{
		"a shard for each coset":        {cosets, equal(2), []int{2, 2}},
		"three workers on four cosets":  {cosets, equal(3), []int{10, 11, 11}},
		"more workers than cosets":      {cosets, equal(8), slices.Repeat([]int{1}, 8)},
		"smaller shards would not help": {SplitProfile{Blocks: 4, Extension: 1}, equal(3), []int{1, 1, 2}},
		"a GPU beside four CPUs":        {SplitProfile{Blocks: 16}, append([]Member{{MaxBlocks: 16, Slowness: 1}}, slices.Repeat([]Member{{MaxBlocks: 16, Slowness: 4}}, 4)...), []int{8, 2, 2, 2, 2}},
		"a member with little memory":   {SplitProfile{Blocks: 8}, []Member{{MaxBlocks: 8, Slowness: 1}, {MaxBlocks: 1, Slowness: 1}}, []int{7, 1}},
		"too little memory":             {cosets, []Member{{MaxBlocks: 2, Slowness: 1}, {MaxBlocks: 1, Slowness: 1}}, nil},
	} {
		if got, _ := c.profile.Cut(c.members); !slices.Equal(got.Shares, c.want) {
			t.Errorf("%s: %+v, want the shares %v", name, got, c.want)
		}
	}
}
