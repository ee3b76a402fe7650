//go:build linux

package process

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/test/process/netlab"
	"rpp-node/prover/platform/testenv"
)

// machine is where an operator types: a host with folders of its own at /var/lib and /root.
// A shell there finds the program as rpp-node, and the documents' own names for files.
type machine struct {
	host    *netlab.Host
	dir     string
	program string
	pages   *http.Client
	node    *exec.Cmd     // runs in the foreground of a terminal, as it were
	ended   chan struct{} // closed when it has
	command string        // that started it
}

func newMachine(h *netlab.Host, dir, program string) (*machine, error) {
	m := &machine{host: h, dir: dir, program: program, pages: newPages(h)}
	for _, d := range []string{"lib/rpp", "root", "bin", "tmp"} {
		if err := os.MkdirAll(filepath.Join(dir, d), 0o755); err != nil {
			return nil, err
		}
	}
	// Disks of test machines may be small and nearly full. Nodes take a configuration that lies
	// where theirs will be.
	small := fmt.Sprintf("[listen]\napi = %q\ngossip = %q\n", h.Address(apiPort), h.Address(gossipPort)) +
		"[store]\nkey_cache = \"1GiB\"\nmin_free = \"1MiB\"\nmin_free_share = 0.001\nballast = \"1MiB\"\n[devices]\nthreads = 1\nmemory = \"1GiB\"\n"
	if err := os.WriteFile(m.config(), []byte(small), 0o644); err != nil {
		return nil, err
	}
	return m, m.install(program)
}

func (m *machine) config() string { return filepath.Join(m.dir, "lib", "rpp", "config.toml") }

// install puts a program in the place of the one that is there. A node that runs goes on.
func (m *machine) install(program string) error {
	at := filepath.Join(m.dir, "bin", "rpp-node")
	if err := os.Remove(at); err != nil && !os.IsNotExist(err) {
		return err
	}
	return os.Symlink(program, at)
}

// shell prepares a command line. One that names files of the sources runs among them.
func (m *machine) shell(ctx context.Context, line string) *exec.Cmd {
	where := "/root"
	if first, _, _ := strings.Cut(line, " "); strings.HasPrefix(first, "scripts/") || first == "make" || first == "go" || strings.Contains(line, " docs/") {
		where, _ = filepath.Abs(filepath.Join("..", "..", ".."))
	}
	cmd := exec.CommandContext(ctx, "unshare", "--mount", "--propagation", "private", "bash", "-ec",
		`mount --bind "$0/lib" /var/lib; cd "$1"; [ "$1" != /root ] || { mount --bind "$0/root" /root; cd /root; }; exec bash -e -o pipefail -c "$2"`,
		m.dir, where, line)
	own := slices.DeleteFunc(os.Environ(), func(v string) bool { // tests that it runs are no gates, and have a sandbox of their own
		name, _, _ := strings.Cut(v, "=")
		return name == "GATE" || name == "SCALE" || name == testenv.SkipsVariable || name == insideEnv
	})
	cmd.Env = append(own,
		"PATH="+filepath.Join(m.dir, "bin")+":"+os.Getenv("PATH"),
		"TMPDIR="+filepath.Join(m.dir, "tmp"), "RPP_PASSPHRASE=only for this test", "GOMAXPROCS=2")
	return cmd
}

// run runs a command line to its end and gives what it printed.
func (m *machine) run(ctx context.Context, line string) (string, error) {
	limit := 5 * time.Minute
	if elsewhere.MatchString(line) {
		limit = 90 * time.Minute
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var out strings.Builder
	cmd := m.shell(ctx, line)
	cmd.Stdout, cmd.Stderr = &out, &out
	cmd.WaitDelay = time.Second
	if err := m.host.Start(cmd); err != nil {
		return "", err
	}
	err := cmd.Wait()
	return out.String(), err
}

// start runs a node, which goes on, and waits until it is ready.
func (m *machine) start(ctx context.Context, line string) error {
	log, err := os.OpenFile(filepath.Join(m.dir, "node.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := m.shell(context.Background(), "exec "+line)
	cmd.Stdout, cmd.Stderr = log, log
	if err := m.host.Start(cmd); err != nil {
		return err
	}
	ended := make(chan struct{})
	go func() { cmd.Wait(); close(ended) }()
	m.node, m.ended, m.command = cmd, ended, line
	for limit := time.After(waitTimeout); ; {
		if resp, err := m.pages.Get("http://127.0.0.1:7402/health/ready"); err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return nil
			}
		}
		select {
		case <-ended:
			return fmt.Errorf("it has ended: %s", m.log())
		case <-limit:
			return fmt.Errorf("it is not ready: %s", m.log())
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// stop tells the node to end, as a service manager does.
func (m *machine) stop() {
	if m.node == nil {
		return
	}
	m.node.Process.Signal(unix.SIGTERM)
	select {
	case <-m.ended:
	case <-time.After(time.Minute):
		m.node.Process.Kill()
		<-m.ended
	}
	m.node = nil
}

func (m *machine) log() string {
	b, _ := os.ReadFile(filepath.Join(m.dir, "node.log"))
	return string(b[max(0, len(b)-2000):])
}
