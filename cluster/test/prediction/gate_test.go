//go:build linux

package prediction

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// secondCells of work take one core about a second.
const secondCells = 12 << 20

const (
	// The leader receives stored traces and writes them (2), perhaps through another voter (2). For each other voter, they
	// are read, sent, received and written (8). For the worker, they are read and sent (2).
	storedPasses = 14
	// The worker receives the traces, and writes them to a memory file.
	workerPasses = 2
)

// overheadCase is a proof of about a second.
type overheadCase struct {
	name string
	shapetest.Design
	flags []string
	// voterPasses is how often the voters may read or write the traces.
	voterPasses float64
}

var (
	// heavy has the parameters of the built-in families, and 16 MiB of traces.
	heavy = shapetest.Design{
		Ext: field.KoalaBear5, Hash: merkle.Poseidon2, LogBlowup: 2, LogArity: 2, Grinding: 8,
		Tables: []shapetest.Table{{LogRows: 16, Free: 32, Derived: 32, Terms: 4, Degree: 5, Lookups: 16}},
	}
	// light has the parameters of Plonky3's benchmarks, and 82 MiB of traces that do not compress.
	light = shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: 1, LogArity: 3, Grinding: 8,
		Tables: []shapetest.Table{{LogRows: 14, Free: 656, Derived: 656, Terms: 4, Degree: 3}},
	}
	overheadCases = []overheadCase{{"stored", heavy, nil, storedPasses}, {"attached", heavy, []string{"--attach"}, 0}, {"light", light, nil, 0}}
)

// TestOverheadGate counts how often the nodes read or write a job's traces, which causes most of a cluster's overhead.
func TestOverheadGate(t *testing.T) {
	testenv.Gate(t, "gate-prediction")
	c := newCluster(t)
	c.startWorker()
	for _, o := range overheadCases {
		c.part(o.name, func() {
			stem := filepath.Join(c.dir, "job")
			files := write(o.Design, c.t, stem, rand.New(rand.NewPCG(1, 0)))
			traces, err := os.Stat(stem + ".traces")
			if err != nil {
				c.t.Fatal(err)
			}
			votersBefore, workerBefore := c.moved(c.voters...), c.moved(c.worker)
			c.prove(o.name, append(files, o.flags...)...)
			voters := float64(c.moved(c.voters...)-votersBefore) / float64(traces.Size())
			worker := float64(c.moved(c.worker)-workerBefore) / float64(traces.Size())
			fmt.Printf("overhead case=%s voter_passes=%.2f worker_passes=%.2f\n", o.name, voters, worker)
			// The proof, the log and the heartbeats are less than one further pass.
			if voters >= o.voterPasses+1 || worker >= workerPasses+1 {
				c.t.Errorf("want at most %v passes of the voters, and %v of the worker", o.voterPasses, workerPasses)
			}
		})
	}
}

// proveUnseen gives each of some random circuits to a new worker, of which the scheduler knows only the calibration. No
// device may use more memory than predicted. It returns the peaks as multiples of their predictions.
// SEED chooses other circuits.
func proveUnseen(c *cluster, circuits int) (memories []float64) {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	if err != nil {
		c.t.Fatalf("SEED: %v", err)
	}
	random := rand.New(rand.NewPCG(seed, 1))
	for i, first := 0, random.IntN(1000); i < circuits; i++ {
		key := fmt.Sprint("unseen-", i)
		c.part(key, func() {
			d := draw(c.t, random, first+i, secondCells<<random.IntN(3))
			job, err := jobOf(d, d.System(c.t))
			if err != nil {
				c.t.Fatalf("%v: %v", d, err)
			}
			files := write(d, c.t, filepath.Join(c.dir, "job"), random)
			c.startWorker()
			defer stop(c.worker, syscall.SIGTERM)
			c.prove(key, files...)
			l := c.lease(key)
			memories = append(memories, float64(l.peakBytes)/float64(job.Cost.PeakBytes))
			c.t.Logf("%v: predicted %v and %d MiB; took %v and %d MiB, and %v of CPU time for each cell",
				d, l.predicted, job.Cost.PeakBytes>>20, l.took, l.peakBytes>>20, l.cpu/time.Duration(job.Cost.Cells))
			if l.peakBytes > job.Cost.PeakBytes {
				c.t.Error("the device used more memory than predicted")
			}
		})
	}
	if len(memories) == 0 {
		c.t.Fatal("no circuit was proved")
	}
	return memories
}

// TestPredictionGate checks the predicted memory of unseen circuits.
func TestPredictionGate(t *testing.T) {
	testenv.Gate(t, "gate-prediction")
	memories := proveUnseen(newCluster(t), testenv.Scaled(t, 10))
	fmt.Printf("prediction circuits=%d memory_least=%.2f memory_most=%.2f\n", len(memories), slices.Min(memories), slices.Max(memories))
}

// lease is what a job's timeline says about its proof.
type lease struct {
	predicted, took, cpu time.Duration
	peakBytes            int64
}

// predictedTime finds the scheduler's prediction in the reason for a lease.
var predictedTime = regexp.MustCompile(`predicted to finish the job first, in ([\d.]+\pL+)`)

func (c *cluster) lease(key string) (l lease) {
	out := c.run("jobs", "show", "--idempotency-key", key, "--timeline", "--json", "--as", tenant)
	var got struct {
		Timeline struct {
			Spans []struct {
				Kind, Name, Reason string
				Microseconds       json.Number `json:"duration_us"`
				CPUMicroseconds    json.Number `json:"cpu_us"`
				PeakBytes          json.Number `json:"peak_bytes"`
			}
		}
	}
	err := json.Unmarshal([]byte(out), &got)
	for _, s := range got.Timeline.Spans {
		switch reason := predictedTime.FindStringSubmatch(s.Reason); {
		case s.Kind == "lease" && reason != nil:
			l.predicted, _ = time.ParseDuration(reason[1])
			l.peakBytes, _ = s.PeakBytes.Int64()
			l.cpu = microseconds(s.CPUMicroseconds)
		case s.Kind == "step" && !slices.Contains([]string{timeline.Network, timeline.Fetch, timeline.Wait}, s.Name):
			l.took += microseconds(s.Microseconds)
		}
	}
	if err != nil || l.predicted == 0 || l.took == 0 || l.peakBytes == 0 {
		c.t.Fatalf("the timeline lacks a prediction, a time or a peak (%v):\n%s", err, out)
	}
	return l
}

// microseconds returns 0 for an absent number.
func microseconds(n json.Number) time.Duration {
	count, _ := n.Int64()
	return time.Duration(count) * time.Microsecond
}
