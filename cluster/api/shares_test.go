package api

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// takeSlots takes all slots that callers of a role and tenant can get, each for another caller.
func takeSlots(a *admission, c callClass, role identity.Role, tenant string) (permits []*permit) {
	for {
		who := identity.Identity{Role: role, Tenant: tenant, ID: identity.NodeID{byte(len(permits)), byte(len(permits) >> 8)}}
		copy(who.ID[2:], tenant)
		t, err := a.acquire(c, who)
		if err != nil {
			return permits
		}
		permits = append(permits, t)
	}
}

// Tenants take every slot and every byte that they can. A few of them leave capacity for another
// tenant, and any number of them leave capacity for the other roles.
func TestTenantsCannotStarveOthers(t *testing.T) {
	for _, c := range []callClass{classSmall, classLarge, classStream} {
		a := newAdmission(256 << 20)
		hog := func(from, to int) {
			for i := from; i < to; i++ {
				for _, permit := range takeSlots(a, c, identity.Validator, fmt.Sprint("hog-", i)) {
					for permit.addReceivedBytes(32<<10) == nil {
					}
				}
			}
		}
		served := func(who identity.Identity) {
			t.Helper()
			permit, err := a.acquire(c, who)
			if err == nil {
				defer permit.release()
				err = permit.addReceivedBytes(a.limits[c].bytes / 64)
			}
			if err != nil {
				t.Errorf("class %d: %s: %v", c, who.Role, err)
			}
		}
		hog(0, 7)
		served(identity.Identity{Role: identity.Validator, Tenant: "modest"})
		hog(7, 100)
		served(identity.Identity{Role: identity.Operator})
		if c != classLarge {
			served(identity.Identity{Role: identity.Voter})
			served(identity.Identity{Role: identity.Worker})
			served(identity.Identity{Role: identity.Auditor})
		}
	}
}

func TestDeclaredBytesCountAgainstTheirTenantOnly(t *testing.T) {
	a := newAdmission(256 << 20)
	for i := range 8 {
		accepted := 0
		for _, permit := range takeSlots(a, classLarge, identity.Validator, fmt.Sprint("stalled-", i)) {
			if permit.declareBytes(64<<20) == nil {
				accepted++
			}
		}
		if accepted < 1 || accepted > 2 {
			t.Errorf("tenant %d may declare %d bodies of a quarter of the capacity", i, accepted)
		}
	}
	if held := a.heldBytes(); held != 0 {
		t.Errorf("%d bytes are held, and none has arrived", held)
	}
}

func TestOneTenantLeavesCapacityForTheLargestRequest(t *testing.T) {
	leader, follower := newAdmission(256<<20), newAdmission(256<<20)
	passedOn := takeSlots(follower, classPeer, identity.Voter, "")
	for _, permit := range takeSlots(leader, classLarge, identity.Validator, "hog") {
		for permit.receivedBytes < DefinitionBytesMax && permit.addReceivedBytes(1<<20) == nil {
			if err := passedOn[0].addReceivedBytes(1 << 20); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := takeSlots(leader, classLarge, identity.Validator, "other")[0].addReceivedBytes(circuitBodyMax); err != nil {
		t.Errorf("on the leader: %v", err)
	}
	if err := passedOn[1].addReceivedBytes(circuitBodyMax); err != nil {
		t.Errorf("on a follower: %v", err)
	}
}

func TestLargestRequestsFitTheSmallestCapacity(t *testing.T) {
	for size, capacityBytes := range map[int64]int64{witnessBodyMax: 80 << 20, circuitBodyMax: DefinitionBytesMax * 5 / 4} {
		permit := takeSlots(newAdmission(capacityBytes), classLarge, identity.Validator, "one")[0]
		if err := permit.addReceivedBytes(size); err != nil {
			t.Error(err)
		}
	}
}

func TestMinimumUploadRate(t *testing.T) {
	for step, want := range map[int]time.Duration{1: readTimeout, uploadStepBytes: 19*14*time.Second + readTimeout} {
		bubble(t, func(t *testing.T, _ *fakeBackend, p *pipes, _ *Server) {
			c := p.dial()
			io.WriteString(c, "POST /rpp.v1.JobService/Submit HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9000000\r\n\r\n")
			started, sent := time.Now(), make(chan struct{})
			go func() {
				defer close(sent)
				for range 20 { // The upload outlasts the route's time, and then stops.
					if _, err := c.Write(make([]byte, step)); err != nil {
						return
					}
					time.Sleep(14 * time.Second)
				}
			}()
			answer, _ := io.ReadAll(readUntil{c, "too slowly"})
			if took := time.Since(started); took != want || !strings.Contains(string(answer), "too slowly") {
				t.Errorf("%d bytes at a time: after %v: %s", step, took, answer)
			}
			c.Close()
			<-sent
			time.Sleep(time.Second) // The server lingers before it closes the connection.
		})
	}
}

func TestAuditRecordsAreShared(t *testing.T) {
	w, n := solo(t)
	register := func(c *Client, key []byte) error {
		_, err := c.Keys.RegisterValidator(ctx, &rppv1.RegisterValidatorRequest{PublicKey: key, VrfRoot: key, Epoch: 1})
		return err
	}
	loud := w.client(identity.Validator, "loud", n)
	for range recordsPerCaller {
		wantFault(t, register(loud, nil), fault.CodeField) // a call that fails is not counted
		if err := register(loud, digest(1)); err != nil {
			t.Fatal(err)
		}
	}
	wantFault(t, register(loud, digest(1)), fault.CodeOverload)
	if err := register(w.client(identity.Validator, "quiet", n), digest(1)); err != nil {
		t.Errorf("another tenant: %v", err)
	}

	r, now, allowed := newAuditRateLimiter(), time.Now(), 0
	for i := range 3 * recordsPerTenant {
		who := identity.Identity{Role: identity.Validator, Tenant: "many", ID: identity.NodeID{byte(i)}}
		if _, err := r.charge(identity.PeerRenew, who, now); err == nil {
			allowed++
		}
	}
	if allowed != recordsPerTenant {
		t.Errorf("the callers of one tenant added %d records, want %d", allowed, recordsPerTenant)
	}
}

func TestPagesAreShared(t *testing.T) {
	_, n := solo(t)
	pages := n.Pages(http.NotFoundHandler())
	for _, want := range []int{http.StatusNotFound, http.StatusTooManyRequests} {
		w := newRecorder()
		if pages.ServeHTTP(w, new(http.Request)); w.status != want {
			t.Errorf("status %d, want %d", w.status, want)
		}
		takeSlots(n.admission, classPage, identity.Anonymous, "")
	}
}
