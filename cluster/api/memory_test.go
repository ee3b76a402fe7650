package api

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/memorytable"
)

func TestBudgetsAreThoseOfTheManual(t *testing.T) {
	const users, nodes = userAnswerBytes + userAnswerSpareBytes, nodeAnswerBytes + nodeAnswerSpareBytes + reportAnswerBytes
	const transfers = transferBytes + transferSpareBytes
	memorytable.Check(t, "idle buffers for request bodies", pooledBytesMax, 0)
	memorytable.Check(t, "downloads", users+nodes, users/shortAnswerFactor+nodes)
	memorytable.Check(t, "proofs and witnesses in workers' sessions", transfers, transfers)
}

// reservingBackend is a backend whose proofs have proofBytes.
type reservingBackend struct {
	*fakeBackend
	loaded atomic.Int64
}

const proofBytes = 4 << 20

func (b *reservingBackend) FetchProof(ctx context.Context, _ Caller, _ *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	if err := ReserveAnswer(ctx, proofBytes); err != nil {
		return nil, err
	}
	b.loaded.Add(1)
	return &rppv1.FetchProofResponse{ProofFile: make([]byte, proofBytes)}, nil
}

// slowReader is a client that takes no answer until resume is closed.
type slowReader struct {
	*httptest.ResponseRecorder
	resume <-chan struct{}
}

func (w slowReader) Write(b []byte) (int, error) {
	<-w.resume
	return len(b), nil
}

func TestSlowDownloadsWaitForMemory(t *testing.T) {
	const usualBytes = userAnswerBytes + userAnswerSpareBytes
	testSlowDownloads(t, nil, usualBytes)
	testSlowDownloads(t, memorytable.Shortage(), usualBytes/shortAnswerFactor)
}

func testSlowDownloads(t *testing.T, pressure *share.Pressure, limitBytes int64) {
	bubble(t, func(t *testing.T, d *fakeBackend, _ *pipes, s *Server) {
		s.admission.pressure = pressure
		const count = 30
		backend := &reservingBackend{fakeBackend: d}
		s.Jobs = backend
		d.tenants[job(1)] = []string{"one"}
		request, err := proto.Marshal(&rppv1.FetchProofRequest{Id: digest(1)})
		if err != nil {
			t.Fatal(err)
		}
		before, resume := memorytable.LiveBytes(), make(chan struct{})
		var calls sync.WaitGroup
		for range count {
			r := httptest.NewRequest(http.MethodPost, string(identity.JobFetchProof), bytes.NewReader(request))
			r.Header.Set("Content-Type", "application/proto")
			calls.Go(func() { s.ServeHTTP(slowReader{httptest.NewRecorder(), resume}, r) })
		}
		synctest.Wait()
		if held := memorytable.LiveBytes() - before; held < limitBytes/2 || held > limitBytes {
			t.Errorf("the downloads hold %d MiB", held>>20)
		}
		close(resume)
		calls.Wait()
		if served := backend.loaded.Load(); served != count {
			t.Errorf("%d of %d downloads were served", served, count)
		}
	})
}

func TestTenantsShareTheMemoryForAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAdmission(largeBodyBytes)
		reserve := func(role identity.Role, tenant string, bytes int64) error {
			c := &call{admission: a, route: &route{}, caller: Caller{Identity: identity.Identity{Role: role, Tenant: tenant}}}
			return ReserveAnswer(context.WithValue(t.Context(), callKey{}, c), bytes)
		}
		for i := range 2 {
			var err error
			for err == nil {
				err = reserve(identity.Validator, fmt.Sprint("hog-", i), 20<<20)
			}
			if !isOwnLimit(fault.Of(err)) {
				t.Errorf("a client would not wait for its own downloads after %v", err)
			}
		}
		began := time.Now()
		for _, role := range []identity.Role{identity.Validator, identity.Worker} {
			if err := reserve(role, "modest", 1<<20); err != nil || time.Since(began) != 0 {
				t.Errorf("%s: %v after %s", role, err, time.Since(began))
			}
		}
		if err := reserve(identity.Validator, "late", 20<<20); !fault.Is(err, fault.CodeOverload) || time.Since(began) != answerWaitMax {
			t.Errorf("a large download: %v after %s", err, time.Since(began))
		}
	})
}

// receiveBody passes a submission of the given size through the admission, and keeps its bytes counted.
func receiveBody(a *admission, tenant, contentType string, bytes int64) error {
	r := httptest.NewRequest(http.MethodPost, "/", io.LimitReader(unspecifiedBytes{}, bytes))
	r.ContentLength = bytes
	r.Header.Set("Content-Type", contentType)
	permit, err := a.acquire(classLarge, identity.Identity{Role: identity.Validator, Tenant: tenant, ID: identity.NodeID{tenant[0]}})
	if err != nil {
		return err
	}
	if err := limitBody(newResponseWriter(httptest.NewRecorder(), false), r, routes[string(identity.JobSubmit)], permit); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, r.Body)
	return err
}

type unspecifiedBytes struct{}

func (unspecifiedBytes) Read(b []byte) (int, error) { return len(b), nil }

func TestCopiedBodiesCountTwice(t *testing.T) {
	for contentType, want := range map[string]int64{"application/proto": 1000, "application/json": 2000, "application/grpc": 2000} {
		a := newAdmission(largeBodyBytes)
		if err := receiveBody(a, "one", contentType, 1000); err != nil || a.heldBytes() != want {
			t.Errorf("%s: %d bytes are counted, want %d: %v", contentType, a.heldBytes(), want, err)
		}
	}
}

func TestLargestBodyFitsDespiteEverySurcharge(t *testing.T) {
	a := newAdmission(DefinitionBytesMax * 5 / 4)
	a.pressure = memorytable.Shortage()
	if err := receiveBody(a, "one", "application/grpc", WitnessBytesMax); err != nil {
		t.Error(err)
	}
}

func TestLargestBodyFitsBesideSmallBodies(t *testing.T) {
	for _, contentType := range []string{"application/grpc", "application/json"} {
		a := newAdmission(256 << 20)
		a.pressure = memorytable.Shortage()
		for _, tenant := range []string{"a", "b", "c"} {
			if err := receiveBody(a, tenant, "application/proto", 1<<20); err != nil {
				t.Fatal(err)
			}
		}
		if err := receiveBody(a, "large", contentType, WitnessBytesMax); err != nil {
			t.Errorf("%s: %v", contentType, err)
		}
	}
}

func TestShortageHalvesTheMemoryForBodies(t *testing.T) {
	const capacityBytes, bodyBytes = 256 << 20, 16 << 20
	accepted := func(pressure *share.Pressure) (bytes int64) {
		a := newAdmission(capacityBytes)
		a.pressure = pressure
		for tenant := 'a'; receiveBody(a, string(tenant), "application/proto", bodyBytes) == nil; tenant++ {
			bytes += bodyBytes
		}
		if err := receiveBody(a, "modest", "application/proto", 1<<20); err != nil {
			t.Errorf("a small body beside the large ones: %v", err)
		}
		return bytes
	}
	if usual, short := accepted(nil), accepted(memorytable.Shortage()); short == 0 || short > usual/2 {
		t.Errorf("%d MiB are accepted usually, and %d MiB in a shortage", usual>>20, short>>20)
	}
}

func TestShortageFreesIdleBuffers(t *testing.T) {
	var buffers bufferPool
	first, second := buffers.get(bulkBytesMin), buffers.get(bulkBytesMin)
	buffers.put(first)
	buffers.pressure = memorytable.Shortage()
	second[0] = 1
	buffers.put(second)
	if buffers.bytes != 0 || second[0] != 0 {
		t.Errorf("%d bytes are kept, and the last body begins with %d", buffers.bytes, second[0])
	}
}

func TestLargeFieldsReachAnotherVoterUnchanged(t *testing.T) {
	w, n := solo(t)
	peer := w.client(identity.Voter, "", n).Peer
	large := bytes.Repeat([]byte("0123456789"), bulkBytesMin/8)
	arrived := func(sent proto.Message, err error) {
		t.Helper()
		n.backend.mu.Lock()
		defer n.backend.mu.Unlock()
		if err != nil || !proto.Equal(n.backend.request.(proto.Message), sent) {
			t.Errorf("%T has not arrived unchanged: %v", sent, err)
		}
	}
	for _, circuit := range []*internalv1.StoreCircuitRequest{
		{Body: large[1:], Fingerprint: digest(1), Values: large, ValuesDigest: digest(2), Tenant: "one"},
		{Body: large[:9], Fingerprint: digest(1), ValuesDigest: digest(2), PieceDigests: digest(3)},
	} {
		_, err := peer.StoreCircuit(ctx, circuit)
		arrived(circuit, err)
	}
	proof := &internalv1.ReceiptRequest{Job: digest(1), ProofFile: large, ProofDigest: digest(2), AppliedIndex: 7}
	_, err := peer.Receipt(ctx, proof)
	arrived(proof, err)
}

func TestEveryWorkerCanReplaceItsSession(t *testing.T) {
	const workers = 1024
	if got := len(takeSlots(newAdmission(largeBodyBytes), classStream, identity.Worker, "")); got < 2*workers {
		t.Errorf("the workers get %d streams", got)
	}
}
