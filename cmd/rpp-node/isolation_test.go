package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remembered"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/testenv"
)

// A test binary joins with a token that names the test's own listener, while the shell's variables name another listener.
func TestTestsDoNotReachTheClusterOfTheShell(t *testing.T) {
	const tokenVariable, dataVariable = "RPP_TEST_TOKEN", "RPP_TEST_DATA"
	if token := os.Getenv(tokenVariable); token != "" {
		run([]string{"join", token, "--data", os.Getenv(dataVariable)}, &cli.Env{Out: os.Stdout, Err: os.Stderr, Exit: os.Exit})
		return
	}
	// A test that another test has started keeps its variables, which shows that they have an effect.
	for nested, want := range map[string]string{"": "test", "1": "shell"} {
		called := make(chan string, 3)
		listen := func(name string) string {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { l.Close() })
			go func() {
				if c, err := l.Accept(); err == nil {
					called <- name
					_, _ = io.Copy(io.Discard, c)
					c.Close()
				}
			}()
			return l.Addr().String()
		}
		token, err := identity.NewToken("rpp", identity.Validator, [32]byte{1}, time.Now().Add(time.Hour), []string{listen("test")}, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "RPP_TEST_ISOLATED="+nested, "RPP_API="+listen("shell"),
			tokenVariable+"="+token.Text(), dataVariable+"="+t.TempDir(), "TMPDIR="+t.TempDir())
		go func() {
			out, _ := cmd.CombinedOutput()
			called <- "nobody: " + string(out)
		}()
		got := <-called
		if cancel(); got != want {
			t.Fatalf("the command called the listener of the %s, want that of the %s", got, want)
		}
		for !strings.HasPrefix(<-called, "nobody") {
		}
	}
}

func TestClusterVariablesAreComplete(t *testing.T) {
	listed := testenv.ClusterVariables()
	parser, err := newParser(&commands{}, &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	_ = kong.Visit(parser.Model, func(node kong.Visitable, next kong.Next) error {
		if flag, ok := node.(*kong.Flag); ok {
			for _, name := range flag.Envs {
				if name != cli.LogLevelVariable && !slices.Contains(listed, name) {
					t.Errorf("--%s reads %s: add it to prover/platform/testenv/cluster_variables.txt", flag.Name, name)
				}
			}
		}
		return next(nil)
	})

	// The crate is also tested in copies without the Go code, so it has a copy of the list.
	source, err := os.ReadFile(filepath.Join("..", "..", "prover", "rust", "tests", "local", "isolation.rs"))
	if err != nil {
		t.Fatal(err)
	}
	list := regexp.MustCompile(`(?s)const CLUSTER_VARIABLES.*?;`).FindString(string(source))
	if got := regexp.MustCompile(`RPP_\w+`).FindAllString(list, -1); !slices.Equal(got, listed) {
		t.Errorf("the crate's tests remove %v, want %v", got, listed)
	}

	show := exec.Command("bash", "-c", ". ../../.ci/isolate && env | grep -qx RPP_REMEMBER=off && ! env | grep =real$")
	for _, name := range append(listed, remembered.Variable) {
		show.Env = append(show.Environ(), name+"=real")
	}
	if out, err := show.CombinedOutput(); err != nil {
		t.Errorf("scripts keep %s (%v)", out, err)
	}
}

// A test binary does not find the identity that its caller has remembered.
func TestTestsDoNotUseTheRememberedIdentity(t *testing.T) {
	const childVariable = "RPP_TEST_PRINT_IDENTITY"
	if os.Getenv(childVariable) != "" {
		dir, err := remembered.Identity()
		fmt.Printf("found [%s] %v\n", dir, err)
		return
	}
	t.Setenv(remembered.Variable, t.TempDir())
	if err := remembered.SetIdentity("/real"); err != nil {
		t.Fatal(err)
	}
	// A test that another test has started keeps its variables, which shows that they have an effect.
	for nested, want := range map[string]string{"": "found [] <nil>", "1": "found [/real] <nil>"} {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "RPP_TEST_ISOLATED="+nested, childVariable+"=1")
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%v: %s, want %q", err, out, want)
		}
	}
}

// The crate's engine and the probe of a node get no identity that only the other commands use by default.
func TestEngineNeverUsesADefaultIdentity(t *testing.T) {
	data := filepath.Join(t.TempDir(), "a")
	if code := run([]string{"init", "--data", data}, &cli.Env{Out: io.Discard, Err: io.Discard}); code != exit.OK {
		t.Fatalf("init: exit %d", code)
	}
	operator := datadir.OperatorDir(data)
	t.Setenv(remembered.Variable, t.TempDir())
	if err := remembered.SetIdentity(operator); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{"jobs": operator, "pipe": "", "validator health": ""} {
		_, ctx, err := parsed(t, strings.Fields(line)...)
		if err != nil {
			t.Fatal(err)
		}
		remote.Select(ctx)
		if got := ctx.Selected().Target.FieldByName("As").String(); got != want {
			t.Errorf("%s uses the identity %q, want %q", line, got, want)
		}
	}
}
