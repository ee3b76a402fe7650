//go:build linux

package process

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/node/local"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/nodelog"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// fleet is a cluster of processes on the loopback interface, whose workers come and go.
type fleet struct {
	group    int // the process group of all nodes
	t        *testing.T
	ctx      context.Context
	dir      string
	bin      string // the program of its nodes
	voters   []*instance
	operator *caller.Caller
	onStart  func(*instance) // if it is set, it is called as soon as a process exists
}

// slot is a name and a set of ports that one machine after another uses.
type slot struct {
	name   string
	listen config.Listen
}

// instance is one run of a node's process.
type instance struct {
	slot
	data  string
	cmd   *exec.Cmd
	ended chan struct{}
}

func newFleet(ctx context.Context, t *testing.T) *fleet { return newFleetOf(ctx, t, program(t)) }

// newFleetOf starts the voters with a program, and with changes to their configuration.
func newFleetOf(ctx context.Context, t *testing.T, bin string, changes ...func(*config.Config)) *fleet {
	f := &fleet{t: t, group: testenv.ProcessGroup(t), ctx: ctx, dir: t.TempDir(), bin: bin}
	nodelog.PrintOnFailure(t, filepath.Join(f.dir, "*.log"))
	for i := range voterCount {
		s := f.newSlot(fmt.Sprint("voter-", i+1))
		data := filepath.Join(f.dir, s.name)
		f.must(f.configure(s, data, changes...))
		args := []string{"start"}
		if i == 0 {
			cmd := exec.Command(bin, "init", "--data", data, "--cluster", "fleet")
			cmd.Env = append(os.Environ(), "RPP_PASSPHRASE=a passphrase for the fleet")
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("init: %v\n%s", err, out)
			}
		} else {
			args = append(args, "--join", f.token(&rppv1.CreateTokenRequest{Role: "voter"}))
		}
		v, err := f.launch(s, data, args...)
		f.must(err)
		f.voters = append(f.voters, v)
		if f.operator != nil {
			f.operator.Close()
		}
		f.operator, err = f.call(datadir.OperatorDir(f.voters[0].data))
		f.must(err)
	}
	t.Cleanup(f.operator.Close)
	f.await("every voter votes", func(s *rppv1.StatusResponse) bool {
		return len(having(s, func(m *rppv1.Member) bool { return m.RaftState == "follower" })) == voterCount-1
	})
	return f
}

func (f *fleet) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// part runs a subtest, so that its failure does not end the test. The processes that it starts end with it.
func (f *fleet) part(name string, run func()) {
	whole := f.t
	defer func() { f.t = whole }()
	whole.Run(name, func(t *testing.T) {
		f.t = t
		run()
	})
}

func (f *fleet) newSlot(name string) slot {
	listen, claim, err := local.ClaimPorts()
	f.must(err)
	f.t.Cleanup(func() { claim.Close() })
	return slot{name, listen}
}

func (f *fleet) configure(s slot, data string, changes ...func(*config.Config)) error {
	c := config.Default()
	c.Node.Name, c.Node.Data, c.Listen = s.name, data, s.listen
	c.Store.Ballast, c.Store.Cache, c.Store.MinFree, c.Store.MinFreeShare = 1<<20, 8<<20, freeBytes, 0
	c.Devices.Threads, c.Devices.Memory = 1, 1<<30
	c.Limits.PoolTimeout, c.Limits.QueueWait = config.Duration(10*time.Second), config.Duration(time.Hour)
	c.Advanced.Election = config.Duration(time.Second)
	for _, change := range changes {
		change(&c)
	}
	var b bytes.Buffer
	return errors.Join(os.MkdirAll(data, 0o700), c.Write(&b), os.WriteFile(filepath.Join(data, "config.toml"), b.Bytes(), 0o600))
}

// start runs a command until the test ends. Its log is named after data.
func (f *fleet) start(s slot, data string, cmd *exec.Cmd) (*instance, error) {
	log, err := os.OpenFile(data+".log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	p := &instance{slot: s, data: data, ended: make(chan struct{}), cmd: cmd}
	p.cmd.Stderr = log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: f.group}
	p.cmd.Env = append(p.cmd.Environ(), "GOGC=") // The gates measure memory with the program's own setting.
	if err := p.cmd.Start(); err != nil {
		return nil, err
	}
	go func() { p.cmd.Wait(); close(p.ended) }()
	f.t.Cleanup(func() { p.end(syscall.SIGKILL) })
	if f.onStart != nil {
		f.onStart(p)
	}
	return p, nil
}

// launch runs a node and waits until it is ready.
func (f *fleet) launch(s slot, data string, args ...string) (*instance, error) {
	p, err := f.start(s, data, exec.Command(f.bin, append(args, "--data", data)...))
	if err != nil {
		return nil, err
	}
	for !p.ready() {
		select {
		case <-p.ended:
			return nil, fmt.Errorf("%s ended: %s", s.name, p.lastWords())
		case <-f.ctx.Done():
			return nil, fmt.Errorf("%s is not ready: %s", s.name, p.lastWords())
		case <-time.After(100 * time.Millisecond):
		}
	}
	return p, nil
}

func (p *instance) ready() bool {
	resp, err := (&http.Client{Timeout: 5 * time.Second}).Get("http://" + p.listen.HTTP + "/health/ready")
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}

func (p *instance) end(s syscall.Signal) {
	p.cmd.Process.Signal(s)
	<-p.ended
}

func (p *instance) lastWords() string {
	b, _ := os.ReadFile(p.data + ".log")
	lines := strings.Split(string(b), "\n")
	return strings.Join(lines[max(0, len(lines)-15):], "\n")
}

// call calls the nodes at the addresses, or the voters, with the identity in a directory.
func (f *fleet) call(dir string, addresses ...string) (*caller.Caller, error) {
	if len(addresses) == 0 {
		for _, v := range f.voters {
			addresses = append(addresses, v.listen.API)
		}
	}
	return caller.Open(caller.Options{Dir: dir, Addresses: addresses, WaitOnOverload: true, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP})
}

func (f *fleet) token(req *rppv1.CreateTokenRequest) string {
	resp, err := f.operator.Cluster.CreateToken(f.ctx, req)
	f.must(err)
	return resp.Token
}

// join joins as the command does, without starting a process.
func (f *fleet) join(token, data, name, address string) error {
	t, err := identity.ParseToken(token)
	if err != nil {
		return err
	}
	_, err = bootstrap.Join(f.ctx, bootstrap.Joining{
		Token: t, Data: data, Name: name, APIAddress: address, GossipAddress: address,
		Version: "simulated", Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
	return err
}

// await waits until the leader's status is as wanted, and returns that status.
func (f *fleet) await(what string, ok func(*rppv1.StatusResponse) bool) *rppv1.StatusResponse {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.ctx, poll.DefaultLimit)
	defer cancel()
	var last *rppv1.StatusResponse
	if poll.Retry(ctx, poll.DefaultLimit, func() error {
		resp, err := f.operator.Cluster.Status(ctx, &rppv1.StatusRequest{})
		if err != nil {
			return err
		}
		if last = resp; last.Leader == "" || !ok(last) {
			return errors.New("the status is not as wanted")
		}
		return nil
	}) != nil {
		f.t.Fatalf("timed out waiting until %s: %.4000v", what, fmt.Sprint(last.GetMembers()))
	}
	return last
}

func having(s *rppv1.StatusResponse, wanted func(*rppv1.Member) bool) (names []string) {
	for _, m := range s.Members {
		if wanted(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// membershipBytes is the size of the members, tokens and revocations in a backup.
func (f *fleet) membershipBytes() int {
	stream, err := f.operator.Cluster.Backup(f.ctx, &rppv1.BackupRequest{})
	f.must(err)
	defer stream.Close()
	var file []io.Reader
	for m, err := range api.Messages(stream) {
		if err != nil {
			f.t.Fatal(api.FromError(err))
		}
		file = append(file, bytes.NewReader(m.Data))
	}
	got, err := backup.Decode(io.MultiReader(file...), fsm.Records{})
	f.must(err)
	return got.State.Snapshot().MembershipBytes()
}
