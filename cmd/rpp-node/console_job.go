package main

import (
	"context"
	"slices"

	"connectrpc.com/connect"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit"
	"rpp-node/prover/spec"
)

// submit takes a witness of no named family for one of the family that can read it.
func (v *viewer) submit(ctx context.Context, req *connect.Request[rppv1.SubmitRequest]) (*connect.Response[rppv1.SubmitResponse], error) {
	if m, all := req.Msg, circuit.Families(); m.Family == "" {
		i := slices.IndexFunc(all, func(f circuit.Family) bool { _, err := f.Decode(m.Witness); return err == nil })
		if i < 0 {
			return nil, fault.New(fault.CodeWitness, "no family can read this file: choose the one that it is of, to learn why not")
		}
		m.Family = all[i].Name
	}
	return v.Jobs.Submit(ctx, req)
}

// proof is verified here, as by every client.
func (v *viewer) proof(ctx context.Context, req *rppv1.GetRequest) (*consolev1.Download, error) {
	resp, err := v.Jobs.Get(ctx, connect.NewRequest(req))
	if err != nil {
		return nil, err
	}
	file, err := v.FetchProof(ctx, resp.Msg.Job)
	return &consolev1.Download{Data: file}, err
}

func (v *viewer) trace(ctx context.Context, req *rppv1.GetRequest) (*consolev1.Download, error) {
	resp, err := v.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{Id: req.Id, Timeline: true}))
	if err != nil {
		return nil, err
	} else if resp.Msg.Timeline == nil {
		return nil, fault.New(fault.CodeNotFound, "no voter that can be reached has the timeline")
	}
	file, err := chromeTrace(resp.Msg.Timeline)
	return &consolev1.Download{Data: file}, err
}

func (v *viewer) statement(ctx context.Context, req *rppv1.GetRequest) (*consolev1.Statement, error) {
	resp, err := v.Jobs.Get(ctx, connect.NewRequest(req))
	if err != nil {
		return nil, err
	}
	s := resp.Msg.GetJob().GetSpec()
	cost, err := v.costs.Cost(&spec.Spec{Family: s.GetFamily(), Variant: s.GetVariant(), Profile: s.GetProfile(), Hash: s.GetHash()}, 1)
	if err != nil {
		return nil, err
	}
	values, err := publicsInWords(s)
	return &consolev1.Statement{Values: values, ProvenBits: cost.Bits}, err
}
