package client_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"testing"
	"time"

	"rpp-node/cluster/network/identity/identitytest"
	"rpp-node/cluster/node/local"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
	"rpp-node/prover/platform/testenv"
)

func init() {
	identitytest.SealCheaply()
	testenv.UseRecordedNonces()
}

const (
	// programEnv makes the test program act as another program, such as the device process of a worker.
	programEnv = "RPP_TEST_PROGRAM"
	// identityEnv names the identity of a service. The tests' isolation leaves it alone, unlike RPP_AS.
	identityEnv = "RPP_TEST_IDENTITY"
)

// program returns a command that runs one of the programs of TestMain.
func program(t *testing.T, name string, args ...string) *exec.Cmd {
	cmd := testenv.Command(t, must(os.Executable()), args...)
	cmd.Env = append(os.Environ(), programEnv+"="+name)
	cmd.Stderr = os.Stderr
	return cmd
}

func TestMain(m *testing.M) {
	flag.Parse()
	var err error
	switch name := os.Getenv(programEnv); {
	case name == "device":
		in, out := device.NonblockingStdio()
		err = device.Serve(in, out, device.Options{Threads: 1, Now: time.Now, HeartbeatInterval: device.DefaultHeartbeatInterval, ReceiveFile: device.ReceiveFile})
	case name == "service":
		err = serve()
	case name == "submit":
		err = submitUntilKilled()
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

// clusterOptions describes a cluster with one worker, whose device obeys beforeProof.
func clusterOptions(dir string, voters int) local.Options {
	quiet := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	open := func(ctx context.Context, name string) (worker.Device, error) {
		d, err := child.Open(ctx, child.Options{
			Name: name, Kind: "cpu", Command: []string{must(os.Executable())}, Env: append(os.Environ(), programEnv+"=device"), Threads: 1, Now: time.Now, Log: quiet,
		})
		return stallable{d}, err
	}
	return local.Options{
		Dir: dir, Cluster: "example", Voters: voters, Workers: 1, Version: "test", Build: "test",
		Reference: func(ctx context.Context) (worker.Device, error) { return open(ctx, "reference") },
		Log:       func(string) *slog.Logger { return quiet },
		Device: func(ctx context.Context, node string, i int) (worker.Device, error) {
			return open(ctx, fmt.Sprintf("%s/%d", node, i))
		},
	}
}

// withCluster runs the tests in a directory that holds what the example needs: the identity "me"
// of a running cluster, and the witness "block.json".
func withCluster(m *testing.M) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "rpp-client-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	c, err := local.Start(ctx, clusterOptions(dir, 1))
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
