//go:build linux

package process

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

// The size of the fleet gate at SCALE=1.
const (
	fleetJoins     = 2000
	fleetProcesses = 40 // of those that vanish
	fleetStaying   = 2  // processes that stay to the end
	fleetSlots     = 60 // names and addresses of simulated workers
	processSlots   = 3
)

// churn is the workers of one pool that join and vanish.
type churn struct {
	*fleet
	token    string
	slots    []slot // of processes
	serial   atomic.Int64
	joined   atomic.Int64
	real     atomic.Int64
	ends     atomic.Int64
	refusals atomic.Int64 // joins that failed for good

	mu       sync.Mutex
	vanished []string // data directories, with their certificates; guarded by mu
}

// TestFleetGate has workers join with one token and vanish, with reused names and addresses,
// while jobs run and the leader is killed once. No operator acts after the token is made.
func TestFleetGate(t *testing.T) {
	testenv.Gate(t, "gate-fleet")
	scale := testenv.Scale(t)
	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Minute)
	defer cancel()
	c := &churn{fleet: newFleet(ctx, t)}
	c.token = c.fleet.token(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 2 * fleetSlots, TtlMs: (48 * time.Hour).Milliseconds()})
	for i := range processSlots {
		c.slots = append(c.slots, c.newSlot(fmt.Sprint("process-", i)))
	}
	var staying []*instance
	for i := range fleetStaying {
		p, err := c.startWorker(c.newSlot(fmt.Sprint("staying-", i)))
		c.must(err)
		staying = append(staying, p)
	}
	endJobs := c.runJobs()

	joins, processes := fleetJoins/scale, max(fleetProcesses/scale, 2*processSlots)
	c.wave(joins/10-fleetStaying, processes/10)
	c.settle()
	first := c.membershipBytes()

	var second sync.WaitGroup
	second.Go(func() { c.wave(joins-joins/10, processes-processes/10) })
	for c.joined.Load() < int64(joins/2) && c.refusals.Load() == 0 && ctx.Err() == nil {
		wait(ctx, 100*time.Millisecond)
	}
	restarted := c.restartLeader()
	second.Wait()
	c.must(restarted)
	members := c.settle()
	last := c.membershipBytes()
	jobs, lost := endJobs()
	accepted := c.stillAccepted(staying)

	fmt.Printf("fleet joined=%d members_left=%d lost=%d manual_steps=%d processes=%d jobs=%d bytes_first=%d bytes_last=%d removed_accepted=%d\n",
		c.joined.Load(), members, lost, c.refusals.Load(), c.real.Load(), jobs, first, last, accepted)
	if c.joined.Load() != int64(joins) || c.refusals.Load() > 0 || lost > 0 || jobs == 0 || accepted > 0 || 10*last > 12*first {
		t.Error("the fleet gate missed a bound")
	}
}

func (c *churn) newData() (serial int64, dir string) {
	serial = c.serial.Add(1)
	return serial, filepath.Join(c.dir, fmt.Sprint("worker-", serial))
}

// again repeats a start that failed, as a service manager does. A start that keeps failing
// would need an operator.
func (c *churn) again(start func() error) (err error) {
	for range 4 {
		if err = start(); err == nil {
			c.joined.Add(1)
			return nil
		}
	}
	c.refusals.Add(1)
	return err
}

func (c *churn) startWorker(s slot) (p *instance, err error) {
	_, data := c.newData()
	if err := c.configure(s, data); err != nil {
		return nil, err
	}
	c.real.Add(1)
	err = c.again(func() (err error) {
		p, err = c.launch(s, data, "worker", "--join", c.token)
		return err
	})
	return p, err
}

// wave has a number of workers join and vanish. Each slot is taken again as soon as its worker has gone.
func (c *churn) wave(joins, processes int) {
	var lanes sync.WaitGroup
	lane := func(left *atomic.Int64, live func() (string, error)) {
		lanes.Go(func() {
			for left.Add(-1) >= 0 {
				data, err := live()
				if err != nil {
					c.t.Error(err)
					return
				}
				c.mu.Lock()
				c.vanished = append(c.vanished, data)
				c.mu.Unlock()
			}
		})
	}
	var real, simulated atomic.Int64
	real.Store(int64(processes))
	simulated.Store(int64(joins - processes))
	for _, s := range c.slots {
		lane(&real, func() (string, error) { return c.liveAsProcess(s) })
	}
	for i := range fleetSlots {
		lane(&simulated, func() (string, error) { return c.liveSimulated(i) })
	}
	lanes.Wait()
}

// liveAsProcess runs a worker that takes jobs for a moment, and is killed, stopped or reclaimed.
func (c *churn) liveAsProcess(s slot) (string, error) {
	p, err := c.startWorker(s)
	if err != nil {
		return "", err
	}
	wait(c.ctx, 2*time.Second)
	p.end([]syscall.Signal{syscall.SIGKILL, syscall.SIGTERM, syscall.SIGUSR1}[c.ends.Add(1)%3])
	return p.data, nil
}

// liveSimulated joins for real, and then stands in for a worker that dies, shuts down or never starts.
func (c *churn) liveSimulated(slot int) (string, error) {
	serial, data := c.newData()
	name, address, neverStarts := fmt.Sprint("spot-", slot), fmt.Sprintf("127.0.1.%d:1", 1+slot), serial%250 == 0
	if neverStarts {
		name, address = fmt.Sprint("unstarted-", serial), fmt.Sprintf("127.0.2.%d:1", serial/250)
	}
	if err := c.again(func() error { return c.join(c.token, data, name, address) }); err != nil || neverStarts {
		return data, err
	}
	worker, err := c.call(data)
	if err != nil {
		return "", err
	}
	defer worker.Close()
	// A report that fails, as during an election, makes this one more worker that never started.
	ctx, cancel := context.WithTimeout(c.ctx, 20*time.Second)
	defer cancel()
	worker.Peer.Report(ctx, &internalv1.ReportRequest{CommandVersion: fsm.CommandVersion, Instance: bytes.Repeat([]byte{1}, 16), Leaving: serial%2 == 0})
	return data, nil
}

func (c *churn) restartLeader() error {
	leader := c.await("a leader is known", func(*rppv1.StatusResponse) bool { return true }).Leader
	v := c.voters[slices.IndexFunc(c.voters, func(v *instance) bool { return v.name == leader })]
	v.end(syscall.SIGKILL)
	_, err := c.launch(v.slot, v.data, "start")
	return err
}

// settle waits until the leader has removed the workers that vanished, and counts the others.
func (c *churn) settle() int {
	isWorker := func(m *rppv1.Member) bool { return m.Role == "worker" }
	s := c.await("only the living workers are members", func(s *rppv1.StatusResponse) bool {
		return slices.Equal(slices.Sorted(slices.Values(having(s, isWorker))), []string{"staying-0", "staying-1"})
	})
	return len(having(s, isWorker))
}

// runJobs submits jobs until the returned function is called. That function counts the jobs that
// were accepted, and those of them without a verified proof.
func (c *churn) runJobs() (end func() (jobs, lost int)) {
	dir := filepath.Join(c.dir, "validator")
	c.must(c.join(c.fleet.token(&rppv1.CreateTokenRequest{Role: "validator", Tenant: "acme"}), dir, "", ""))
	validator, err := c.call(dir)
	c.must(err)
	submitting, stop := context.WithCancel(c.ctx)
	var accepted [][32]byte
	var client sync.WaitGroup
	client.Go(func() {
		for seed := uint64(1); submitting.Err() == nil; seed++ {
			resp, err := validator.Jobs.Submit(submitting, &rppv1.SubmitRequest{Family: family, Witness: witness(16, seed)})
			if err == nil {
				accepted = append(accepted, [32]byte(resp.Job.Id))
			}
			wait(submitting, 400*time.Millisecond)
		}
	})
	c.t.Cleanup(func() { stop(); client.Wait(); validator.Close() })
	return func() (jobs, lost int) {
		stop()
		client.Wait()
		ctx, cancel := context.WithTimeout(c.ctx, 5*time.Minute)
		defer cancel()
		for _, id := range accepted {
			j, err := validator.Watch(ctx, id, func(*rppv1.Job) error { return nil })
			if err == nil {
				_, err = validator.FetchProof(ctx, j, 0)
			}
			if err != nil {
				c.t.Logf("job %x: %v", id, err)
				lost++
			}
		}
		return len(accepted), lost
	}
}

// stillAccepted counts the workers that vanished and whose certificate a node does not refuse.
// The voters and the workers that stayed are asked in turn.
func (c *churn) stillAccepted(staying []*instance) (count int) {
	nodes := slices.Concat(c.voters, staying)
	for _, n := range nodes {
		if err := showCertificate(staying[0].data, n, "GET /health HTTP/1.0\r\n\r\n"); err != nil {
			c.t.Errorf("%s refuses a member: %v", n.name, err)
		}
	}
	for i, data := range c.vanished {
		n := nodes[i%len(nodes)]
		if err := showCertificate(data, n, ""); err == nil || !strings.Contains(err.Error(), "bad certificate") {
			c.t.Logf("%s answers %s with %v", n.name, data, err)
			count++
		}
	}
	return count
}

// showCertificate connects to a node with the certificate in a data directory, sends a request, and
// reads the first byte of the answer. In TLS 1.3, that is where a client learns of a refusal.
func showCertificate(data string, n *instance, request string) error {
	own, err := identity.OpenDir(identity.OS, filepath.Join(data, "identity")).Load("fleet")
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AddCert(own.Root())
	conn, err := tls.Dial("tcp", n.listen.API, &tls.Config{
		Certificates: []tls.Certificate{*own.Certificate()}, RootCAs: roots, ServerName: identity.ServerName("fleet"),
	})
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(waitTimeout))
	if _, err := io.WriteString(conn, request); err != nil {
		return err
	}
	_, err = conn.Read(make([]byte, 1))
	return err
}
