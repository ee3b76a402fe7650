package steps

import (
	"math"
	"slices"
	"testing"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/system"
)

// launchRecorder is a driver that runs nothing, and notes the threads of each launch.
type launchRecorder struct {
	driver.Driver
	names   []string
	buffers driver.Buffer
	threads map[string][]int
}

func (g *launchRecorder) Build(string, string) (driver.Program, error)    { return 1, nil }
func (g *launchRecorder) Available() (int64, error)                       { return math.MaxInt64, nil }
func (g *launchRecorder) Pin(words int) ([]uint32, error)                 { return make([]uint32, words), nil }
func (g *launchRecorder) Upload(driver.Buffer, int, []uint32, bool) error { return nil }
func (g *launchRecorder) Download([]uint32, driver.Buffer, int) error     { return nil }
func (g *launchRecorder) Flush() error                                    { return nil }
func (g *launchRecorder) Wait() error                                     { return nil }
func (g *launchRecorder) WaitUploads() error                              { return nil }

func (g *launchRecorder) Alloc(int) (driver.Buffer, error) {
	g.buffers++
	return g.buffers, nil
}

func (g *launchRecorder) Kernel(_ driver.Program, name string) (driver.Kernel, error) {
	g.names = append(g.names, name)
	return driver.Kernel(len(g.names)), nil
}

func (g *launchRecorder) Launch(k driver.Kernel, groups, columns int, _ []driver.Arg) error {
	name := g.names[k-1]
	g.threads[name] = append(g.threads[name], groups*columns*gpusize.Group)
	return nil
}

// launchSizesOf returns the threads of each launch for the tree of a trace and its quotient, on a GPU that has the first shards of
// an even plan. Like a coordinator, it asks for the tree one shard at a time.
func launchSizesOf(t *testing.T, s *system.System, logRows, logShards, owned int) map[string][]int {
	plan := shard.DefaultPlan()
	plan.LogShards = logShards
	plan.Even = logShards > 0
	j := shard.NewJob(s, nil, shard.NewPrograms(s), []int{logRows}, [][]field.Elem{nil}, plan)
	g := &launchRecorder{threads: map[string][]int{}}
	r := begin[field.E](withDriver(hardware.Info{MemoryBytes: 1 << 40}, g), j, nil)
	v := r.newColumns(1<<j.LogMax(), s.Circuit.Tables[0].Width)
	r.commitments[system.Main] = &commitment{mats: []view{v}, byTable: map[int]view{0: v}, blocks: map[int]view{v.height: v}}
	var shards []int
	for at := range owned {
		r.Start(&shard.Step{Kind: shard.Commit, Tree: shard.TreeID{Round: system.Main}}, []int{at}, nil)
		shards = append(shards, at)
	}
	r.Start(&shard.Step{Kind: shard.Evaluate}, shards, nil)
	must(t, r.Err)
	if u := r.Usage(); u.PeakBytes > u.Predicted {
		t.Errorf("the launches take %d bytes, but %d were predicted", u.PeakBytes, u.Predicted)
	}
	return g.threads
}

func TestEachLaunchFillsAGPU(t *testing.T) {
	const logRows = 17
	const leastThreads = 132 * 96 * 4 // An H200 has 132 multiprocessors with 96 integer lanes, and an instruction takes four cycles.
	for _, name := range []string{"poseidon2", "keccak-f"} {
		s := benchmarkSystem(t, name, logRows)
		for _, c := range []struct{ logRows, logShards, owned int }{{logRows, 0, 1}, {logRows, 5, 32}, {logRows + 2, 5, 32}, {logRows + 2, 5, 8}} {
			grids := launchSizesOf(t, s, c.logRows, c.logShards, c.owned)
			if slices.Min(grids["nodes"]) < gpusize.FillThreads/2 || len(grids["nodes"]) > (c.logRows-15)*len(grids["leaves"]) {
				t.Errorf("%s, %+v: %d launches of leaves have launches of %v nodes", name, c, len(grids["leaves"]), grids["nodes"])
			}
			for kernel, threadRows := range map[string]int{"leaves": 1, "quotient": gpusize.Rows} {
				rows := 0
				for _, threads := range grids[kernel] {
					rows += threads * threadRows
				}
				if want := c.owned << (c.logRows + 1 - c.logShards); rows != want || slices.Min(grids[kernel]) < leastThreads {
					t.Errorf("%s, %+v: %s has launches of %v threads for %d rows", name, c, kernel, grids[kernel], want)
				}
			}
		}
	}
}

func TestShardsStayInTheirFirstRange(t *testing.T) {
	r := &run[field.E]{ranges: map[treeShard]shardRange{}}
	for round, c := range []struct {
		shards []int
		want   []shardRange
	}{
		{[]int{1, 2, 3, 4, 5, 6, 9}, []shardRange{{1, 5}, {5, 7}, {9, 10}}},
		{[]int{0, 2, 7, 8, 9}, []shardRange{{0, 1}, {1, 5}, {7, 9}, {9, 10}}},
	} {
		if got := r.cover(shard.TreeID{Folding: true, Index: round}, c.shards); !slices.Equal(got, c.want) {
			t.Errorf("the shards %v are in %v, want %v", c.shards, got, c.want)
		}
	}
}
