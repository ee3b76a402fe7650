package client_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"testing"
	"time"

	"rpp-node/cluster/identity/identitytest"
	"rpp-node/cluster/local"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
	"rpp-node/prover/testenv"
)

func init() {
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
}

// deviceEnv makes the test program act as the device process of a worker.
const deviceEnv = "RPP_TEST_DEVICE"

func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	switch {
	case os.Getenv(deviceEnv) != "":
		in, out := device.NonblockingStdio()
		err = device.Serve(in, out, device.Options{Threads: 1, Now: time.Now, HeartbeatInterval: device.DefaultHeartbeatInterval, ReceiveFile: device.ReceiveFile})
	case testing.Short(): // an example cannot skip itself
		err = flag.Set("test.skip", "^Example")
		m.Run()
	default:
		err = withCluster(m)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// This test reports the skip of the examples, which cannot do that themselves.
func TestExamplesHaveACluster(t *testing.T) {
	testenv.FullOnly(t, "the examples need a cluster")
	if _, err := os.Stat("me/member.json"); err != nil {
		t.Error(err)
	}
}

// withCluster runs the tests in a directory that holds what the example needs: the identity "me"
// of a running cluster, and the witness "block.json".
func withCluster(m *testing.M) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	self, err := os.Executable()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "rpp-client-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	quiet := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	open := func(ctx context.Context, name string) (worker.Device, error) {
		d, err := child.Open(ctx, child.Options{
			Name: name, Kind: "cpu", Command: []string{self}, Env: append(os.Environ(), deviceEnv+"=1"), Threads: 1, Now: time.Now, Log: quiet,
		})
		return stallable{d}, err
	}
	c, err := local.Start(ctx, local.Options{
		Dir: dir, Cluster: "example", Voters: 1, Workers: 1, Version: "test", Build: "test",
		Reference: func(ctx context.Context) (worker.Device, error) { return open(ctx, "reference") },
		Log:       func(string) *slog.Logger { return quiet },
		Device: func(ctx context.Context, node string, i int) (worker.Device, error) {
			return open(ctx, fmt.Sprintf("%s/%d", node, i))
		},
	})
	if err != nil {
		return err
	}
	defer c.Close()
	validator, err := c.Validator(ctx, "acme")
	if err != nil {
		return err
	}
	validator.Close()
	family, err := circuit.ByName("pruning")
	if err != nil {
		return err
	}
	witness, err := family.Sample(1, 1)
	if err != nil {
		return err
	}
	if err := os.Chdir(dir); err != nil {
		return err
	}
	if err := os.Symlink("validator-acme", "me"); err != nil {
		return err
	}
	if err := os.WriteFile("block.json", witness.JSON(), 0o600); err != nil {
		return err
	}
	m.Run()
	return nil
}
