package fsm

import (
	"encoding/binary"
	"fmt"
	"time"
)

// The state machine must be deterministic, so it never reads a system clock. Its clock, State.nowMS, follows the
// timestamps that leaders write into commands, and only a Rewind command sets it back. Two mechanisms limit the harm
// that a wrong timestamp can do. Before a voter acknowledges an entry, it compares the timestamp with its own clock
// (CheckTime and CheckRewind). When the entry is applied, a large jump needs a second command to confirm it
// (advanceClock).

// maxJumpMS is how far a single command may advance the clock.
const maxJumpMS = int64(time.Hour / time.Millisecond)

// CheckTime refuses an encoded command whose timestamp is too far ahead of a voter's own clock. In this
// way, a majority of the voters' clocks limits the cluster's time.
func CheckTime(command []byte, now time.Time) error {
	if len(command) < 10 { // A command begins with its version (1 byte), its kind (1) and its timestamp (8).
		return nil // too short to decode, so it will be skipped
	}
	ahead := int64(binary.LittleEndian.Uint64(command[2:])) - now.UnixMilli()
	if ahead > maxJumpMS {
		// The limit of 1<<43 ms keeps the Duration from overflowing.
		return fmt.Errorf("the leader's command has a timestamp %s ahead of this node's clock: check the clocks of both nodes", time.Duration(min(ahead, 1<<43))*time.Millisecond)
	}
	return nil
}

// maxBehindMS is how far a Rewind may be behind the clock of a voter that acknowledges it.
const maxBehindMS = int64(5 * time.Minute / time.Millisecond)

// CheckRewind refuses an encoded Rewind that is dated too far behind a voter's own clock. It must be called only for
// entries of the current Raft term. An entry of an earlier term gets older while it waits, so a voter that refused it
// would do so forever, and might leave the cluster without a leader.
func CheckRewind(command []byte, now time.Time) error {
	if len(command) < 10 || kind(command[1]) != kindRewind {
		return nil
	}
	if behind := now.UnixMilli() - int64(binary.LittleEndian.Uint64(command[2:])); behind > maxBehindMS {
		return fmt.Errorf("the leader sets the cluster's clock to %s behind this node's clock: check the clocks of both nodes", time.Duration(min(behind, 1<<43))*time.Millisecond)
	}
	return nil
}

// jumpLifetimeMS is how long an unconfirmed jump waits for a second command to confirm it.
const jumpLifetimeMS = int64(24 * time.Hour / time.Millisecond)

// clockJump is an unconfirmed jump of the clock. toMS is the latest timestamp that was more than
// maxJumpMS ahead, and atMS is the clock at that moment. Both are zero if there is no such jump.
type clockJump struct {
	toMS, atMS int64
}

// advanceClock moves the replicated clock forward to a command's timestamp. From log version 2 on, a jump of more than
// maxJumpMS needs two commands, and the clock moves only to the earlier of their timestamps. A single timestamp that is
// far ahead, from a malicious leader or a wrong clock, therefore makes nothing expire, and does not stop the clock for
// later commands. A cluster that was off for months has the right time again after its second command. For example, if
// the clock is at 10:00:
//
//	timestamp   clock afterwards   jump.toMS
//	15:00       10:00              15:00       unconfirmed
//	15:01       15:00              15:01       confirmed up to 15:00
//	15:02       15:02              zero        an ordinary step
func (s *State) advanceClock(nowMS int64) {
	if s.LogVersion() < clockJumpsVersion {
		s.nowMS = max(s.nowMS, nowMS)
		return
	}
	if nowMS > s.nowMS+maxJumpMS {
		s.nowMS = max(s.nowMS, min(s.jump.toMS, nowMS)) // If no jump is waiting, toMS is 0 and the clock stays.
		s.jump = clockJump{max(s.jump.toMS, nowMS), s.nowMS}
	} else {
		s.nowMS = max(s.nowMS, nowMS)
	}
	// Forget a jump that the clock has reached, or that has waited too long for confirmation.
	if s.jump.toMS <= s.nowMS || s.jump.atMS+jumpLifetimeMS < s.nowMS {
		s.jump = clockJump{}
	}
}

// WouldJumpClock reports whether a command with this timestamp would advance the clock further than a single
// command may. If so, the proposer should first advance the clock with commands from NewTick.
// Otherwise the records of the command would get the old time. It returns false while the clock is still zero.
func (s *State) WouldJumpClock(nowMS int64) bool {
	return s.LogVersion() >= clockJumpsVersion && s.nowMS != 0 && nowMS > s.nowMS+maxJumpMS
}

// NewTick returns a command that only advances the clock. Every log version refuses an empty configuration, and a
// refused command changes nothing else.
func NewTick(h Header) Command { return &Configure{Header: h} }
