package local

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv"
)

// deviceEnv makes the test binary a device process.
const deviceEnv = "RPP_TEST_DEVICE"

// memoryLimitEnv is the memory limit of a device process, in bytes.
const memoryLimitEnv = "RPP_TEST_DEVICE_MEMORY"

func TestMain(m *testing.M) {
	memory.UseClock(time.Now) // as the program does
	if os.Getenv(deviceEnv) != "" {
		in, out := device.NonblockingStdio()
		limit, _ := strconv.ParseInt(os.Getenv(memoryLimitEnv), 10, 64) // zero if unset
		if err := device.Serve(in, out, device.Options{Threads: 1, MemoryLimit: limit, KeyCacheBytes: int64(config.Default().Store.KeyCache), Now: time.Now, HeartbeatInterval: device.DefaultHeartbeatInterval, ReceiveFile: device.ReceiveFile}); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	if os.Getenv(proverEnv) != "" {
		if err := localProver(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	code := m.Run()
	closeShared()
	os.Exit(code)
}

func testDevice(ctx context.Context, name string, env ...string) (worker.Device, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	nice := 0 // At a lower priority, other programs on a busy machine would starve the device.
	if testenv.InGate() {
		nice = child.DefaultNice
	}
	return child.Open(ctx, child.Options{
		Name: name, Kind: "cpu", Command: []string{self}, Env: append(os.Environ(), append(env, deviceEnv+"=1", "GOGC=20", "GOMAXPROCS=1")...), Threads: 1, Nice: nice, Now: time.Now,
		Log: slog.New(slog.DiscardHandler),
	})
}

func testOptions(t *testing.T, voters, workers int) Options {
	level, log := slog.LevelInfo, new(journal)
	if os.Getenv("RPP_TEST_LOG") != "" {
		level, log.also = slog.LevelDebug, os.Stderr
	}
	log.printOnFailure(t)
	return Options{
		Dir: t.TempDir(), Cluster: "test", Voters: voters, Workers: workers, Version: "test", Build: "test",
		Log: func(name string) *slog.Logger {
			return slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: level})).With("node", name)
		},
		Device: func(ctx context.Context, node string, i int) (worker.Device, error) {
			d, err := testDevice(ctx, fmt.Sprintf("%s/%d", node, i))
			if testenv.InGate() {
				return d, err
			}
			return alike{d}, err
		},
		Reference: func(ctx context.Context) (worker.Device, error) {
			return testDevice(ctx, "reference", "RPP_KERNELS=portable")
		},
		Progress: func(what string) { t.Log(what) },
		Adapt: func(_ string, c *config.Config) {
			// With the default timeout, the voters of a loaded machine hold one election after another.
			c.Advanced.Election = config.Duration(time.Second)
			ignoreSpeed(c)
		},
	}
}

// A proof that the cluster releases is the one that a process alone makes, byte for byte,
// with receipts of a quorum of voters.
func TestClusterProves(t *testing.T) {
	ctx, w := shared(t)
	v := w.validator(ctx, t, "acme")
	for range 3 {
		b := w.witness(t)
		began := time.Now()
		j, file, err := proofOf(ctx, v, b)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("job %x released in %v, %d bytes", j.Id[:4], time.Since(began), len(file))
		if want := aloneProof(t, b); !bytes.Equal(file, want) {
			t.Errorf("job %x: the proof differs from the one that is made alone", j.Id[:4])
		}
		if len(j.Receipts) < 2 || int(j.ProofBytes) != len(file) {
			t.Errorf("job %x: %d receipts, %d bytes", j.Id[:4], len(j.Receipts), j.ProofBytes)
		}
	}
}
