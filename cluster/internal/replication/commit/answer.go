package commit

import (
	"context"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/state/fsm"
)

// An answer that is too long for one outcome is stored in pieces, each as the outcome of a call of its own. The real
// call then stores a reference: referenceTag, and the digest of the answer. No Protocol Buffers message begins with
// that byte, so a reference cannot be taken for an answer.
const referenceTag = 0

// encodeAnswer returns what a call stores of its answer, and the pieces to which that refers.
func encodeAnswer(answer proto.Message) (_ fsm.Answer, pieces [][]byte) {
	encoded, err := proto.Marshal(answer)
	if err == nil && len(encoded) <= fsm.MaxAnswerBytes {
		return fsm.Answer{Known: true, Message: encoded}, nil
	}
	if err == nil && len(encoded) <= answerPiecesMax*fsm.MaxAnswerBytes {
		pieces = slices.Collect(slices.Chunk(encoded, fsm.MaxAnswerBytes))
	}
	digest := fsm.DigestOf(encoded)
	return fsm.Answer{Known: true, Message: append([]byte{referenceTag}, digest[:]...)}, pieces
}

// pieceID depends on the reference, because the attempts of a call can have different answers.
func pieceID(call fsm.Digest, reference []byte, index int) fsm.Digest {
	return fsm.DigestOf(binary.LittleEndian.AppendUint32(slices.Concat(call[:], reference), uint32(index)))
}

// storePieces commits the pieces of a call's answer, unless the cluster will not remember the call.
func (l *Log) storePieces(ctx context.Context, call *fsm.Call, pieces [][]byte) error {
	if call.ID == (fsm.Digest{}) || !l.Remembers() {
		return nil
	}
	for i, piece := range pieces {
		carrier := l.newCall(call.Actor, pieceID(call.ID, call.Answer.Message, i), nil, fsm.AuditNote{})
		carrier.Final, carrier.Answer = true, fsm.Answer{Known: true, Message: piece}
		if _, err := l.propose(ctx, carrier); err != nil {
			return err
		}
	}
	return nil
}

// storedAnswer returns the encoded answer of a call, and reports whether the cluster has all of it.
func (l *Log) storedAnswer(call fsm.Digest) (encoded []byte, whole bool) {
	stored := l.outcome(call).Answer
	if len(stored.Message) == 0 || stored.Message[0] != referenceTag {
		return stored.Message, stored.Known
	}
	for i := range answerPiecesMax {
		piece := l.outcome(pieceID(call, stored.Message, i)).Answer
		if !piece.Known {
			break
		}
		encoded = append(encoded, piece.Message...)
	}
	digest := fsm.DigestOf(encoded)
	return encoded, len(encoded) > 0 && slices.Equal(digest[:], stored.Message[1:])
}

// Recall implements api.Requests.
func (l *Log) Recall(caller api.Caller, answer proto.Message) bool {
	encoded, whole := l.storedAnswer(callID(caller))
	return whole && proto.Unmarshal(encoded, answer) == nil
}

// AnswerLost reports whether the caller's request is complete, but the cluster lacks a part of its answer.
func (l *Log) AnswerLost(caller api.Caller) bool {
	if !l.Outcome(caller).Answer.Known {
		return false
	}
	_, whole := l.storedAnswer(callID(caller))
	return !whole
}
