package node

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

// story is a life whose events a seed chooses. The seed does not fix keys or the order of goroutines.
type story struct {
	*life
	random *rand.Rand
	admin  string         // the directory of an operator that belongs to no voter
	pool   identity.Token // from before the first event

	users       []string // directories
	jobs        [][]byte
	incidents   []string          // the IDs of the open incidents
	audit       map[string]int    // the expected records
	founded     map[string]string // the settings of the new cluster
	overrides   map[string]string // the settings that the story has set
	rootChanges int
}

func newStory(t *testing.T, seed uint64) *story {
	s := &story{life: newLife(t, 3, 1, differentSettings(seed)), random: rand.New(rand.NewPCG(seed, 0)), audit: map[string]int{}}
	slices.Reverse(s.members[:3]) // The founder is replaced first.
	s.pool = s.poolToken()
	s.admin, _ = s.user("operator")
	s.validator("acme").Close()
	s.users = []string{s.admin, s.tenants["acme"]}
	s.setDelay(time.Millisecond, 4*time.Millisecond)
	s.job()
	s.founded, s.overrides = s.settingsInForce(), map[string]string{}
	if retention := s.founded[retentionKey]; retention != keptFor.String() {
		s.fail("settings: the retention is %s, want the founder's %s", retention, keptFor)
	}
	return s
}

func (s *story) poolToken() identity.Token {
	return s.requestToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 9, TtlMs: (365 * day).Milliseconds()})
}

func runStory(t *testing.T, seed uint64) bool {
	return t.Run(fmt.Sprint("seed-", seed), func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := newStory(t, seed)
			events := []func(){
				s.job, s.setTenant, s.removeUser, s.addUser, s.incident, s.replaceVoter, s.replaceVoter, s.replaceAllSlowly,
				s.takeSnapshots, s.changeRoot, s.restartAll, s.absence, s.daysPass,
				s.lateMajority, s.diskFails, s.fileDamaged, s.damagedBackup,
				s.setSetting, s.setSetting, s.resetSetting, s.shortenUnconfirmed, s.misconfiguredStarts, s.startFails,
				s.diskFills, s.diskFills, s.allDisksFill, s.linkFails, s.majorityLost, s.allVotersLost,
			}
			for range 12 {
				event := pick(s, events)
				t.Log(runtime.FuncForPC(reflect.ValueOf(event).Pointer()).Name())
				event()
				s.settled()
				s.checkSettings()
			}
			s.restartAll()
			s.requireHealthPromise()
			s.judge()
		})
	})
}

// TestLife has the most dangerous order of events, which only some seeds choose.
func TestLife(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStory(t, 0)
		s.replaceAllAt(14 << 10)
		s.fetchProofs()
		s.takeSnapshots()
		s.replaceVoter()
		s.daysPass()
		s.lateMajority()
		s.diskFails()
		for _, late := range s.voters() {
			s.restartWithout(late)
		}
		s.judge()
	})
}

// TestLifeWithOperatingFaults has each mistake and loss of an operator once, whichever of them the seeds choose.
func TestLifeWithOperatingFaults(t *testing.T) {
	testenv.Long(t)
	for name, event := range map[string]func(*story){
		"setting":          func(s *story) { s.setSetting(); s.resetSetting(); s.shortenUnconfirmed() },
		"no file":          func(s *story) { s.restartWith(withoutFile) },
		"wrong retention":  func(s *story) { s.restartWith(minuteForMonth) },
		"failed start":     (*story).startFails,
		"full leader":      func(s *story) { s.fillDisk(s.awaitLeader(), "") },
		"full start":       func(s *story) { s.fillDisk(s.voters()[0], s.voters()[0]) },
		"all disks full":   (*story).allDisksFill,
		"running survivor": func(s *story) { s.loseMajority(true) },
		"stopped survivor": func(s *story) { s.loseMajority(false) },
		"all voters lost":  (*story).allVotersLost,
		"healthy":          (*story).requireHealthPromise,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStory(t, 0)
				event(s)
				s.judge()
			})
		})
	}
}

// TestLifeGate begins with the seed in the variable SEED.
func TestLifeGate(t *testing.T) {
	testenv.Gate(t, "gate-years")
	first, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), "1"), 10, 64)
	check(t, err)
	seeds := 300
	if testenv.Scale(t) > 1 {
		seeds = 5
	}
	failed := 0
	for i := range seeds {
		if !runStory(t, first+uint64(i)) {
			failed++
		}
	}
	fmt.Printf("life seeds=%d failed=%d\n", seeds, failed)
}

func TestTwentyReplacementsNeedNoRootKey(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStory(t, 1)
		s.root = nil
		for range 20 {
			s.setTenant()
			s.replaceVoter()
		}
		s.restartAll()
		s.judge()
	})
}

func pick[T any](s *story, list []T) T { return list[s.random.IntN(len(list))] }

func (s *story) chance(oneIn int) bool { return s.random.IntN(oneIn) == 0 }

func (s *story) running() []string {
	return slices.DeleteFunc(s.voters(), func(name string) bool { return s.node(name) == nil })
}

// mutate makes one call, which must succeed and returns its audit record. Its answer may be lost, or the leader may
// crash during the call.
func (s *story) mutate(dir string, call func(context.Context, *api.Client) (record string, err error)) {
	s.t.Helper()
	losses := s.random.IntN(3)
	c, done := s.lossyClient(dir, func(string) bool { losses--; return losses >= 0 })
	defer done()
	ctx, cancel := context.WithTimeout(s.ctx, 2*time.Minute)
	defer cancel()
	leader := s.awaitLeader()
	var record string
	var err error
	var calling sync.WaitGroup
	calling.Go(func() { record, err = call(ctx, c) })
	if s.chance(3) {
		time.Sleep(time.Duration(s.random.IntN(40_000)) * time.Microsecond)
		s.kill(leader)
		s.start(leader)
	}
	calling.Wait()
	if err != nil {
		s.fail("report: %s: %v", record, err)
	}
	s.audit[record]++
}

func (s *story) job() {
	witness := s.witness()
	s.mutate(s.tenants["acme"], func(ctx context.Context, c *api.Client) (string, error) {
		resp, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: witness})
		if err == nil {
			s.jobs = append(s.jobs, resp.Job.Id)
		}
		return "job.accept", err
	})
}

func (s *story) setTenant() {
	s.mutate(s.admin, func(ctx context.Context, c *api.Client) (string, error) {
		_, err := c.Tenants.Set(ctx, &rppv1.SetTenantRequest{Tenant: "acme", Weight: proto.Uint32(2)})
		return "tenant.set", err
	})
}

func (s *story) incident() {
	s.mutate(s.admin, func(ctx context.Context, c *api.Client) (string, error) {
		resp, err := c.Incidents.Contain(ctx, &rppv1.ContainRequest{Family: "state"})
		if err == nil {
			s.incidents = append(s.incidents, resp.Incident.Id)
		}
		return "incident.contain", err
	})
}

func (s *story) liftIncidents() {
	for _, id := range slices.Compact(s.incidents) {
		s.mutate(s.admin, func(ctx context.Context, c *api.Client) (string, error) {
			_, err := c.Incidents.Lift(ctx, &rppv1.LiftRequest{Id: id})
			return "incident.lift", err
		})
	}
	s.incidents = nil
}

func (s *story) addUser() {
	dir, name := s.user("auditor")
	s.users = append(s.users, dir)
	s.audit["node.join "+name]++
}

func (s *story) removeUser() {
	dir, name := s.user("auditor")
	s.removeMember(name, dir)
}

func (s *story) removeMember(name, dir string) {
	s.haunt(name, dir, true)
	s.mutate(s.admin, func(ctx context.Context, c *api.Client) (string, error) {
		for {
			_, err := c.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: name})
			if !fault.Is(err, fault.CodeLastVoter) {
				return "node.remove " + name, err
			}
			// The voter leads, or the new leader has not heard from a majority yet.
			_, _ = c.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{})
			time.Sleep(time.Second)
		}
	})
}

// replaceVoter replaces the oldest running voter as the manual says. That voter may die first.
func (s *story) replaceVoter() {
	running := s.running()
	old := running[len(running)-1]
	if s.chance(2) {
		s.takeSnapshots()
	}
	s.addVoter()
	if len(running) == 3 && s.chance(3) {
		s.kill(old)
	}
	s.removeVoter(old)
}

func (s *story) addVoter() {
	s.audit["node.join "+s.newcomer("voter")]++
	s.settled()
}

func (s *story) removeVoter(old string) {
	s.removeMember(old, s.data(old))
	s.kill(old)
	s.members = slices.DeleteFunc(s.members, func(name string) bool { return name == old })
}

// replaceAllSlowly uses a link on which a proof takes longer than a new voter needs for the log.
func (s *story) replaceAllSlowly() { s.replaceAllAt(40 << 10) }

func (s *story) replaceAllAt(bytesPerSecond int64) {
	s.fetchProofs()
	s.rate.Store(bytesPerSecond)
	s.copyTime = time.Duration(s.proofBytes()) * time.Second / time.Duration(bytesPerSecond)
	for range 3 {
		s.replaceVoter()
	}
	s.rate.Store(0)
	s.copyTime = 0
}

// proofBytes returns the total size of the story's released proofs.
func (s *story) proofBytes() (total uint64) {
	s.node(s.awaitLeader()).machine.View(func(state *fsm.State) {
		for _, id := range s.jobs {
			if job, known := state.Job(fsm.JobID(id)); known && job.Release != nil {
				total += job.Release.ProofBytes
			}
		}
	})
	return total
}

func (s *story) takeSnapshots() {
	s.backup()
	for _, name := range s.running() {
		if !s.chance(4) {
			_, _, _ = s.node(name).raft.Snapshot(s.ctx) // A voter that is catching up refuses.
		}
	}
}

// changeRoot signs a new issuer, and the leader crashes at once. A token survives two replacements of the root.
func (s *story) changeRoot() {
	if s.chance(2) && s.rootChanges < 2 {
		s.rootChanges++
		var err error
		s.root, err = s.root.Succeed()
		check(s.t, err)
	}
	s.asOperator("signing", func(ctx context.Context, o *caller.Caller) error {
		_, err := caller.SignIssuer(ctx, o, s.root)
		return err
	})
	s.audit["issuer.take"]++
	leader := s.awaitLeader()
	s.kill(leader)
	s.start(leader)
}

// restartAll is a power cut, after which any two voters must elect a leader.
func (s *story) restartAll() { s.restartWithout(pick(s, s.voters())) }

func (s *story) restartWithout(late string) {
	for _, name := range s.members {
		s.kill(name)
	}
	s.start(slices.DeleteFunc(slices.Clone(s.members), func(name string) bool { return name == late })...)
	s.awaitLeader()
	s.start(late)
}

// absence has a node miss a replacement and another event.
func (s *story) absence() {
	absent := pick(s, s.members)
	s.stop(absent)
	s.replaceVoter()
	pick(s, []func(){s.job, s.removeUser, s.addUser, s.changeRoot, s.daysPass})()
	s.start(absent)
	s.until(absent+" has stored the address of the new voter", func() error {
		if known := s.node(absent).Membership().Voters; !slices.Contains(known, s.node(s.voters()[0]).APIAddress()) {
			return fmt.Errorf("it knows %v", known)
		}
		return nil
	})
}

// daysPass lets the certificates of all nodes expire.
func (s *story) daysPass() {
	s.jump(day + time.Hour)
	s.settled()
	s.renewUsers()
}

func (s *story) renewUsers() {
	for _, dir := range s.users {
		if _, err := caller.Renew(s.ctx, s.calling(dir)); err != nil {
			s.lockedOut(dir, err)
		}
	}
}

func (s *story) fetchProofs() {
	v := s.validator("acme")
	defer v.Close()
	ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
	defer cancel()
	for _, id := range s.jobs {
		job, err := watch(ctx, v, id)
		if err == nil {
			_, err = v.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id})
		}
		if err != nil {
			s.fail("proof: job %x (%s %s): %v", id[:8], job.GetCode(), job.GetReason(), err)
		}
	}
}

// judge checks what must hold after any story.
func (s *story) judge() {
	s.settled()
	s.fetchProofs()
	s.checkSettings()
	s.wantRecords(s.audit)
	s.renewUsers()
	spot := s.joining(s.pool, "spot-1")
	spot.Peers = s.calling("").Addresses
	if err := join(s.ctx, spot); err != nil {
		s.lockedOut("the holder of the first pool token", err)
	}
	for _, name := range s.members {
		for _, g := range s.ghosts {
			if s.serves(name, g.c) == nil {
				s.fail("%s serves the removed member %s", name, g.name)
			}
		}
		for _, dir := range s.users {
			if err := s.serves(name, s.credential(dir)); err != nil {
				s.lockedOut(dir+" at "+name, err)
			}
		}
	}
	s.probe()
}
