package api

import (
	"bytes"
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/prover/aggregate"
)

// aggregateBackend answers with the tenant that reached the backend.
type aggregateBackend struct{ *fakeBackend }

func (d aggregateBackend) Submit(ctx context.Context, c Caller, r *rppv1.SubmitAggregationRequest) (*rppv1.SubmitAggregationResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.SubmitAggregationResponse{})
}

func (d aggregateBackend) Get(ctx context.Context, c Caller, r *rppv1.GetAggregationRequest) (*rppv1.GetAggregationResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.GetAggregationResponse{Aggregation: &rppv1.Aggregation{Tenant: r.Tenant}})
}

func (d aggregateBackend) List(ctx context.Context, c Caller, r *rppv1.ListAggregationsRequest) (*rppv1.ListAggregationsResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.ListAggregationsResponse{})
}

func (d aggregateBackend) Cancel(ctx context.Context, c Caller, r *rppv1.CancelAggregationRequest) (*rppv1.CancelAggregationResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.CancelAggregationResponse{Aggregation: &rppv1.Aggregation{Tenant: r.Tenant}})
}

func (d aggregateBackend) Import(ctx context.Context, c Caller, r *rppv1.ImportAggregateRequest) (*rppv1.ImportAggregateResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.ImportAggregateResponse{})
}

func (d aggregateBackend) ListHistories(ctx context.Context, c Caller, r *rppv1.ListHistoriesRequest) (*rppv1.ListHistoriesResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.ListHistoriesResponse{})
}

func (d aggregateBackend) GetHistory(ctx context.Context, c Caller, r *rppv1.GetHistoryRequest) (*rppv1.GetHistoryResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.GetHistoryResponse{})
}

func (d aggregateBackend) RemoveHistory(ctx context.Context, c Caller, r *rppv1.RemoveHistoryRequest) (*rppv1.RemoveHistoryResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.RemoveHistoryResponse{})
}

func (d aggregateBackend) RewindHistory(ctx context.Context, c Caller, r *rppv1.RewindHistoryRequest) (*rppv1.RewindHistoryResponse, error) {
	return note(ctx, d.fakeBackend, c, r, &rppv1.RewindHistoryResponse{})
}

func TestAggregateCallsStayWithTheirTenant(t *testing.T) {
	w, n := solo(t)
	ctx := t.Context()
	one, operator := w.client(identity.Validator, "one", n).Aggregates, w.client(identity.Operator, "", n).Aggregates

	got, err := one.Get(ctx, &rppv1.GetAggregationRequest{Id: digest(1)})
	if err != nil || got.Aggregation.Tenant != "one" {
		t.Errorf("a tenant's Get: %v, %v", got, err)
	}
	cancelled, err := one.Cancel(ctx, &rppv1.CancelAggregationRequest{Id: digest(1)})
	if err != nil || cancelled.Aggregation.Tenant != "one" {
		t.Errorf("a tenant's Cancel: %v, %v", cancelled, err)
	}
	got, err = operator.Get(ctx, &rppv1.GetAggregationRequest{Id: digest(1)})
	if err != nil || got.Aggregation.Tenant != "" {
		t.Errorf("an operator's Get: %v, %v", got, err)
	}

	before, inputs := n.backend.count(), []*rppv1.AggregationInput{{Job: digest(1)}}
	denied := func(_ any, err error) {
		t.Helper()
		if !fault.Is(err, fault.CodeDenied) {
			t.Errorf("a call for another tenant: %v", err)
		}
	}
	denied(one.Submit(ctx, &rppv1.SubmitAggregationRequest{Tenant: "two", Inputs: inputs}))
	denied(one.Get(ctx, &rppv1.GetAggregationRequest{Tenant: "two", Id: digest(1)}))
	denied(one.List(ctx, &rppv1.ListAggregationsRequest{Tenant: "two"}))
	denied(one.Cancel(ctx, &rppv1.CancelAggregationRequest{Tenant: "two", Id: digest(1)}))
	denied(one.Import(ctx, &rppv1.ImportAggregateRequest{Tenant: "two", AggregateFile: []byte{1}}))
	denied(one.ListHistories(ctx, &rppv1.ListHistoriesRequest{Tenant: "two"}))
	denied(one.GetHistory(ctx, &rppv1.GetHistoryRequest{Tenant: "two", Name: "main"}))
	denied(one.RemoveHistory(ctx, &rppv1.RemoveHistoryRequest{Tenant: "two", Name: "main"}))
	denied(one.RewindHistory(ctx, &rppv1.RewindHistoryRequest{Tenant: "two", Name: "main", To: digest(1)}))
	if _, err := operator.Submit(ctx, &rppv1.SubmitAggregationRequest{Inputs: inputs}); !fault.Is(err, fault.CodeField) {
		t.Errorf("an operator who names no tenant: %v", err)
	}
	if n.backend.count() != before {
		t.Error("a refused call reached the backend")
	}
}

func TestTheLargestAggregationFitsInJSON(t *testing.T) {
	w, n := solo(t)
	input := `{"job": "` + base64.StdEncoding.EncodeToString(digest(1)) + `", "loose": true}`
	body := `{"inputs": [` + strings.Join(slices.Repeat([]string{input}, AggregationInputsMax), ", ") + `]}`
	if status, code, _ := post(t, w.http(identity.Validator, "one"), n, string(identity.AggregateSubmit), body); status != http.StatusOK {
		t.Errorf("status %d, code %s", status, code)
	}
}

func TestAggregateRequestsAreChecked(t *testing.T) {
	submit := func(change func(*rppv1.SubmitAggregationRequest)) error {
		return checkSubmitAggregation(with(&rppv1.SubmitAggregationRequest{Inputs: []*rppv1.AggregationInput{{Job: digest(1)}}}, change))
	}
	if err := submit(func(r *rppv1.SubmitAggregationRequest) { r.Seal = "keccak" }); err != nil {
		t.Errorf("a valid request: %v", err)
	}
	job, head := &rppv1.AggregationInput{Job: digest(1)}, &rppv1.AggregationInput{Head: &rppv1.ExpectedHead{}}
	appendTo := func(history string, inputs ...*rppv1.AggregationInput) error {
		return checkSubmitAggregation(&rppv1.SubmitAggregationRequest{History: history, Inputs: inputs})
	}
	if err := appendTo("main", slices.Insert(slices.Repeat([]*rppv1.AggregationInput{job}, AggregationInputsMax), 0, head)...); err != nil {
		t.Errorf("the largest append with an expected head: %v", err)
	}
	for _, c := range []struct {
		field string
		code  fault.Code
		err   error
	}{
		{"inputs", fault.CodeField, submit(func(r *rppv1.SubmitAggregationRequest) { r.Inputs = nil })},
		{"inputs", fault.CodeField, submit(func(r *rppv1.SubmitAggregationRequest) { r.Inputs = slices.Repeat(r.Inputs, AggregationInputsMax+1) })},
		{"inputs[1].job", fault.CodeField, submit(func(r *rppv1.SubmitAggregationRequest) { r.Inputs = append(r.Inputs, nil) })},
		{"seal", fault.CodeField, submit(func(r *rppv1.SubmitAggregationRequest) { r.Seal = "sha256" })},
		{"seal", fault.CodeField, submit(func(r *rppv1.SubmitAggregationRequest) { r.Seal, r.History = "keccak", "main" })},
		{"history", fault.CodeField, submit(func(r *rppv1.SubmitAggregationRequest) { r.History = "\x1b[2J" })},
		{"inputs", fault.CodeField, appendTo("main", head)},
		{"inputs[0].head", fault.CodeField, appendTo("", head, job)},
		{"inputs[1].head", fault.CodeField, appendTo("main", job, head)},
		{"inputs[0].head", fault.CodeField, appendTo("main", &rppv1.AggregationInput{Job: job.Job, Head: head.Head}, job)},
		{"inputs[0].head", fault.CodeField, appendTo("main", &rppv1.AggregationInput{Head: &rppv1.ExpectedHead{Job: job.Job}}, job)},
		{"inputs[0].job", fault.CodeField, appendTo("main", &rppv1.AggregationInput{}, job)}, // as an older voter reads a head
		{"id", fault.CodeField, checkAggregation("one", []byte{1})},
		{"name", fault.CodeField, checkHistory("one", "")},
		{"aggregate_file", fault.CodeTooBig, checkImport(&rppv1.ImportAggregateRequest{AggregateFile: bytes.Repeat([]byte{1}, aggregate.MaxBytes+1)})},
	} {
		if !fault.Is(c.err, c.code) || !strings.HasPrefix(fault.Of(c.err).Message, c.field+":") {
			t.Errorf("%s: %v, want %s", c.field, c.err, c.code)
		}
	}
}
