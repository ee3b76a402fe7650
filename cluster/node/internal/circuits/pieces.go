package circuits

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
)

// openInPieces checks the registration of a circuit whose values come in pieces.
func openInPieces(req *rppv1.RegisterCircuitRequest) (fsm.CircuitBlobs, error) {
	blobs, err := keys.OpenInPieces(req.Body, fsm.Pieces(req.PieceDigests))
	if err == nil && blobs.Bytes() <= api.DefinitionBytesMax {
		err = fault.New(fault.CodeField, "piece_digests: a definition of at most %d bytes must be sent with its values", api.DefinitionBytesMax)
	}
	return blobs, err
}

// hasAll reports whether this voter has every blob of a circuit.
func (svc *Service) hasAll(blobs fsm.CircuitBlobs) bool {
	for d := range blobs.Blobs() {
		if !svc.Replica.Has(d) {
			return false
		}
	}
	return true
}

// missingPieces returns the indices of the pieces that a tenant must still send, and begins the upload if necessary.
// It is not enough that a voter has a piece, because a tenant could then use another tenant's data by its digest.
func (svc *Service) missingPieces(tenant string, blobs fsm.CircuitBlobs) ([]uint32, error) {
	key := uploadKey{tenant, blobs.ValuesDigest}
	u, err := svc.uploads.begin(key, blobs, svc.Now(), func() error {
		var registered bool
		svc.Machine.View(func(s *fsm.State) { registered = s.ValuesInPieces(tenant)[key.values] })
		if registered { // The same values take no more space.
			return nil
		}
		return svc.budget.charge(tenant, blobs.ValuesBytes/fsm.PiecesDiscount, svc.Now())
	})
	if err != nil {
		return nil, err
	}
	return u.missing(svc.stamp(), svc.Replica.Has), nil
}

// StorePiece stores a piece of an upload on a quorum of voters, unless the piece exceeds the tenant's quota.
func (svc *Service) StorePiece(ctx context.Context, _ api.Caller, req *rppv1.StorePieceRequest) (*rppv1.StorePieceResponse, error) {
	key := uploadKey{req.Tenant, fsm.Digest(req.PiecesDigest)}
	u := svc.uploads.find(key, svc.Now())
	if u == nil {
		return nil, fault.New(fault.CodeNoCircuit, "no registration of tenant %s waits for the values %s", key.tenant, key.values)
	}
	index := int(req.Index)
	if index >= u.pieces.Count() || uint64(len(req.Data)) != fsm.PieceSize(u.bytes, index) || fsm.DigestOf(req.Data) != u.pieces.At(index) {
		return nil, fault.New(fault.CodeCircuit, "piece %d of the preprocessed values does not have the size and the digest that the registration names", index)
	}
	unreserve, err := svc.Replica.Reserve(req.Tenant, 0, fsm.File{Kind: fsm.CircuitArtifact, Digest: u.pieces.At(index), Bytes: uint64(len(req.Data))})
	if err != nil {
		return nil, err
	}
	defer unreserve()
	if err := svc.storePiece(ctx, req.Tenant, u, index, req.Data); err != nil {
		return nil, err
	}
	return &rppv1.StorePieceResponse{}, svc.renewPins(ctx, req.Tenant, u)
}

func (svc *Service) storePiece(ctx context.Context, tenant string, u *upload, index int, data []byte) error {
	began := svc.stamp()
	err := svc.Replica.StorePieceFor(ctx, tenant, u.pieces.At(index), data)
	if err == nil {
		u.record(index, began)
	}
	return err
}

// renewPins stores the old pieces of a slow upload again, because the voters would otherwise delete them.
func (svc *Service) renewPins(ctx context.Context, tenant string, u *upload) error {
	for _, index := range u.ageing(svc.Now()) {
		data, err := svc.Replica.Witness(ctx, u.pieces.At(index))
		if err != nil {
			u.record(index, stamp{}) // The tenant will be asked for it.
			continue
		}
		if err := svc.storePiece(ctx, tenant, u, index, data); err != nil {
			return err
		}
	}
	return nil
}

func (svc *Service) stamp() stamp {
	now := stamp{at: svc.Now()}
	svc.Machine.View(func(s *fsm.State) { now.voters = s.Voters() })
	return now
}
