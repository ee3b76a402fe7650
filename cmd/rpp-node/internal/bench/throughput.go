package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/worker"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/devices"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
)

// throughputSamples is the number of different witnesses that are proved, because the time of grinding depends on chance.
const throughputSamples = 4

// benchThroughputCmd proves with several device processes at once, as a worker does.
type benchThroughputCmd struct {
	InFlight []int  `name:"in-flight" help:"Numbers of simultaneous proofs to measure, from 1 to 8, separated by commas. Default: 1,2,4." default:"1,2,4" placeholder:"N"`
	Family   string `help:"Circuit family to measure. Default: state." default:"state"`
	Variant  string `help:"Variant (circuit size) to measure. Default: the family's default variant."`
	Runs     int    `help:"Number of proofs that each process makes, after one that is not timed. Default: 8." default:"8"`
	Profile  string `help:"Profile (set of proof parameters): production, production-fast, or the development profiles fast and bench. Default: production." default:"production"`
	Threads  int    `help:"Number of threads for all processes together. Default: 0, which uses all CPU cores." default:"0"`
	JSON     bool   `help:"Print the result as JSON."`
}

func (c *benchThroughputCmd) Help() string {
	return "Each proof in flight has a device process of its own, as on a worker. With a GPU, the processes are the slots " +
		"of that GPU, and the best number is the value for devices.gpu_slots. Otherwise they are CPU devices, and the " +
		"best number is the value for devices.count.\n\nExamples:\n  rpp-node bench throughput --device cuda:0\n" +
		"  rpp-node bench throughput --family pruning --in-flight 1,2 --json"
}

// throughput is what a number of simultaneous proofs has achieved.
type throughput struct {
	InFlight  int              `json:"in_flight"` // less than was asked for if the GPU has no memory for more
	Proofs    int              `json:"proofs"`
	PerSecond float64          `json:"proofs_per_second"`
	ProveMS   output.Quantiles `json:"prove_ms"`
	CPUMS     float64          `json:"cpu_ms_per_proof"`
}

type throughputResult struct {
	Revision string       `json:"revision"`
	Device   string       `json:"device"`
	Threads  int          `json:"threads"`
	Circuit  string       `json:"circuit"`
	Profile  string       `json:"profile"`
	Rounds   []throughput `json:"rounds"`
}

func (c *benchThroughputCmd) Run(e *cli.Env) error {
	if len(c.InFlight) == 0 || slices.Min(c.InFlight) < 1 || slices.Max(c.InFlight) > config.MaxGPUSlots {
		return exit.UsageError(fmt.Errorf("--in-flight: each number must be from 1 to %d", config.MaxGPUSlots))
	}
	if c.Runs < 1 || c.Runs > 10_000 {
		return exit.UsageError(fmt.Errorf("--runs: %d, but it must be from 1 to 10000", c.Runs))
	}
	cpu, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	r := throughputResult{Revision: buildinfo.Revision(), Threads: cpu.Workers(), Profile: c.Profile}
	_, r.Device = e.Prover(cpu)
	samples, err := c.samples(cpu)
	if err != nil {
		return err
	}
	r.Circuit = samples[0].Spec.Family + "/" + samples[0].Spec.Variant
	ctx, stop := cli.SignalContext()
	defer stop()
	notes := terminal.NewNotes(e.Err)
	for _, n := range c.InFlight {
		notes.Say(fmt.Sprintf("%d in flight", n))
		round, err := c.measure(ctx, devices.LocalLayout(e, n, cpu.Workers()), samples)
		if notes.Clear(); err != nil {
			return remote.ContextError(ctx, fmt.Errorf("%d in flight: %w", n, err))
		}
		r.Rounds = append(r.Rounds, round)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "revision %s, %s, %s, %s, %s; times in ms\n", r.Revision, r.Device, output.Count(r.Threads, "thread"), r.Circuit, r.Profile)
	t := output.NewTable(e.Out, "IN FLIGHT", "PROOFS", "PROOFS/S", "PROVE P50", "MAX", "CPU PER PROOF")
	for _, x := range r.Rounds {
		t.Row(x.InFlight, x.Proofs, fmt.Sprintf("%.2f", x.PerSecond), fmt.Sprintf("%.1f", x.ProveMS.P50), fmt.Sprintf("%.1f", x.ProveMS.Max), fmt.Sprintf("%.1f", x.CPUMS))
	}
	return t.Flush()
}

// sample is a task, and its first proof.
type sample struct {
	worker.Task
	once sync.Once
	file []byte
}

func (c *benchThroughputCmd) samples(cpu *device.CPU) ([]*sample, error) {
	profile, hash, err := cli.ProfileAndHash(c.Profile, "poseidon2")
	if err != nil {
		return nil, err
	}
	f, err := circuit.ByName(c.Family)
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("--family: %w", err))
	}
	size, err := offline.SampleSize(f, c.Variant, 0)
	if err != nil {
		return nil, err
	}
	var keys *family.Keys
	var encoded []byte
	list := make([]*sample, min(c.Runs, throughputSamples))
	for i := range list {
		w, err := f.SampleOf(circuit.SampleOptions{Variant: c.Variant, Size: size, Seed: uint64(i + 1)})
		if err != nil {
			return nil, err
		}
		in, err := family.Prepare(f.Name, w.Binary())
		if err != nil {
			return nil, err
		}
		if keys == nil {
			vk, pk, err := keycmd.ProvingKey(in.Variant, profile, hash, 0, "", cpu)
			if err != nil {
				return nil, err
			}
			keys, encoded = &family.Keys{VK: vk, PK: pk}, derive.Encode(vk, pk)
			defer keys.Release()
		}
		list[i] = &sample{Task: worker.Task{Key: encoded}}
		if list[i].Spec, list[i].Witness, err = in.Spec(keys.VK, 0); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// measure starts the devices of a layout, warms them up, and keeps them all busy for c.Runs proofs each.
func (c *benchThroughputCmd) measure(ctx context.Context, layout *devices.Layout, samples []*sample) (throughput, error) {
	var all []worker.Device
	for i := range layout.Count() {
		d, err := layout.Open(ctx, i, slog.New(slog.DiscardHandler))
		if err != nil {
			return throughput{}, err
		}
		defer d.Close()
		all = append(all, d)
	}
	if _, err := proveOnAll(ctx, all, samples, 1); err != nil {
		return throughput{}, err
	}
	began := time.Now()
	results, err := proveOnAll(ctx, all, samples, c.Runs)
	if err != nil {
		return throughput{}, err
	}
	t := throughput{InFlight: len(all), Proofs: len(results), PerSecond: float64(len(results)) / time.Since(began).Seconds()}
	var times []float64
	for _, r := range results {
		times = append(times, 1000*r.Usage.Wall.Seconds())
		t.CPUMS += 1000 * r.Usage.CPU.Seconds() / float64(len(results))
	}
	t.ProveMS = output.QuantilesOf(times)
	return t, nil
}

// proveOnAll has each device make so many proofs, all devices at once. The results have no proof files.
func proveOnAll(ctx context.Context, all []worker.Device, samples []*sample, runs int) ([]worker.Result, error) {
	results, errs := make([]worker.Result, len(all)*runs), make([]error, len(all))
	var group sync.WaitGroup
	for i, d := range all {
		group.Go(func() {
			for run := 0; run < runs && errs[i] == nil; run++ {
				results[i*runs+run], errs[i] = samples[(i+run)%len(samples)].prove(ctx, d)
			}
		})
	}
	group.Wait()
	return results, cmp.Or(errs...)
}

// prove fails if the CPU had to take over, because the time would not be that of the GPU.
func (s *sample) prove(ctx context.Context, d worker.Device) (worker.Result, error) {
	task := s.Task
	r, err := d.Run(ctx, &task, nil)
	if err != nil {
		return worker.Result{}, err
	}
	if reason, _ := worker.SetAsideReason(d); reason != "" {
		return worker.Result{}, errors.New("a GPU has failed: " + reason)
	}
	if s.once.Do(func() { s.file = r.ProofFile }); !bytes.Equal(s.file, r.ProofFile) {
		return worker.Result{}, fmt.Errorf("%w: two proofs of one witness differ", shard.ErrWrong)
	}
	return worker.Result{Usage: r.Usage}, nil
}
