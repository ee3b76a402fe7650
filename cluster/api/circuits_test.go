package api

import (
	"context"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// circuitBackend answers with the tenant that reached the backend.
type circuitBackend struct{ *fakeBackend }

func (d circuitBackend) Register(ctx context.Context, c Caller, r *rppv1.RegisterCircuitRequest) (*rppv1.RegisterCircuitResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.RegisterCircuitResponse{Circuit: &rppv1.Circuit{Tenant: r.Tenant}})
}

func (d circuitBackend) StorePiece(ctx context.Context, c Caller, r *rppv1.StorePieceRequest) (*rppv1.StorePieceResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.StorePieceResponse{})
}

func (d circuitBackend) Get(ctx context.Context, c Caller, r *rppv1.GetCircuitRequest) (*rppv1.GetCircuitResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.GetCircuitResponse{Circuit: &rppv1.Circuit{Tenant: r.Tenant}})
}

func (d circuitBackend) List(ctx context.Context, c Caller, r *rppv1.ListCircuitsRequest) (*rppv1.ListCircuitsResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.ListCircuitsResponse{Circuits: []*rppv1.Circuit{{Tenant: r.Tenant}}})
}

func (d circuitBackend) Remove(ctx context.Context, c Caller, r *rppv1.RemoveCircuitRequest) (*rppv1.RemoveCircuitResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.RemoveCircuitResponse{Circuit: &rppv1.Circuit{Tenant: r.Tenant}})
}

func (d circuitBackend) Configure(ctx context.Context, c Caller, r *rppv1.ConfigureCircuitsRequest) (*rppv1.ConfigureCircuitsResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.ConfigureCircuitsResponse{Settings: r.Settings})
}

func TestCircuitCallsStayWithTheirTenant(t *testing.T) {
	w, n := solo(t)
	ctx := t.Context()
	one, operator := w.client(identity.Validator, "one", n).Circuits, w.client(identity.Operator, "", n).Circuits

	registered, err := one.Register(ctx, &rppv1.RegisterCircuitRequest{Body: []byte{1}})
	if err != nil || registered.Circuit.Tenant != "one" {
		t.Errorf("a registration without a tenant: %v, %v", registered, err)
	}
	own, err := one.List(ctx, &rppv1.ListCircuitsRequest{})
	if err != nil || own.Circuits[0].Tenant != "one" {
		t.Errorf("a tenant's list: %v, %v", own, err)
	}
	all, err := operator.List(ctx, &rppv1.ListCircuitsRequest{})
	if err != nil || all.Circuits[0].Tenant != "" {
		t.Errorf("an operator's list: %v, %v", all, err)
	}

	before := n.backend.count()
	denied := func(_ any, err error) {
		t.Helper()
		if !fault.Is(err, fault.CodeDenied) {
			t.Errorf("a call for another tenant: %v", err)
		}
	}
	denied(one.Register(ctx, &rppv1.RegisterCircuitRequest{Tenant: "two", Body: []byte{1}}))
	denied(one.StorePiece(ctx, &rppv1.StorePieceRequest{Tenant: "two", PiecesDigest: digest(1), Data: []byte{1}}))
	denied(one.Get(ctx, &rppv1.GetCircuitRequest{Tenant: "two", Fingerprint: digest(1)}))
	denied(one.List(ctx, &rppv1.ListCircuitsRequest{Tenant: "two"}))
	denied(one.Remove(ctx, &rppv1.RemoveCircuitRequest{Tenant: "two", Fingerprint: digest(1)}))
	if _, err := operator.Get(ctx, &rppv1.GetCircuitRequest{Fingerprint: digest(1)}); !fault.Is(err, fault.CodeField) {
		t.Errorf("an operator who names no tenant: %v", err)
	}
	if n.backend.count() != before {
		t.Error("a refused call reached the backend")
	}
}

func TestCircuitRequestsAreChecked(t *testing.T) {
	s, half := &Server{}, make([]byte, DefinitionBytesMax/2+1)
	submit := func(change func(*rppv1.SubmitRequest)) error {
		r := &rppv1.SubmitRequest{CircuitFingerprint: digest(1), Witness: []byte{1}}
		change(r)
		return s.checkSubmit(r)
	}
	if err := firstError(submit(func(*rppv1.SubmitRequest) {}), s.checkList(&rppv1.ListRequest{Family: "registered"})); err != nil {
		t.Errorf("a valid request: %v", err)
	}
	for _, c := range []struct {
		field string
		code  fault.Code
		err   error
	}{
		{"body", fault.CodeField, checkRegisterCircuit(&rppv1.RegisterCircuitRequest{})},
		{"body, values", fault.CodeTooBig, checkRegisterCircuit(&rppv1.RegisterCircuitRequest{Body: half, Values: half})},
		{"name", fault.CodeField, checkRegisterCircuit(&rppv1.RegisterCircuitRequest{Body: []byte{1}, Name: "\x1b[2J"})},
		{"fingerprint", fault.CodeField, checkRegistration("one", []byte{1})},
		{"settings", fault.CodeField, checkConfigureCircuits(&rppv1.ConfigureCircuitsRequest{})},
		{"circuit_fingerprint", fault.CodeField, submit(func(r *rppv1.SubmitRequest) { r.CircuitFingerprint = []byte{1} })},
		{"circuit_fingerprint", fault.CodeField, submit(func(r *rppv1.SubmitRequest) { r.Profile = "fast" })},
		{"follows", fault.CodeField, submit(func(r *rppv1.SubmitRequest) { r.Follows = digest(2) })},
		{"family", fault.CodeFamily, submit(func(r *rppv1.SubmitRequest) { r.Family, r.CircuitFingerprint = "registered", nil })},
	} {
		if !fault.Is(c.err, c.code) || !strings.HasPrefix(fault.Of(c.err).Message, c.field+":") {
			t.Errorf("%s: %v, want %s", c.field, c.err, c.code)
		}
	}
}
