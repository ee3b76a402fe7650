package fsm

import (
	"encoding/binary"
	"fmt"
	"time"
)

// maxLeapMS is how far one command may move the clock ahead.
const maxLeapMS = int64(time.Hour / time.Millisecond)

// CheckTime refuses an encoded command that is dated too far ahead of a voter's own clock: a
// majority of those decides what time it is.
func CheckTime(command []byte, now time.Time) error {
	if len(command) < 10 { // version, kind, time
		return nil // nobody will read it
	}
	ahead := int64(binary.LittleEndian.Uint64(command[2:])) - now.UnixMilli()
	if ahead > maxLeapMS {
		return fmt.Errorf("the leader's command has a timestamp %s ahead of this node's clock: check the clocks of both nodes", time.Duration(min(ahead, 1<<43))*time.Millisecond)
	}
	return nil
}

// maxBehindMS is how far a Rewind may be behind the clock of a voter that acknowledges it.
const maxBehindMS = int64(5 * time.Minute / time.Millisecond)

// CheckRewind refuses an encoded Rewind that is dated too far behind a voter's own clock. It is
// for entries of the present term only. An entry of an earlier term gets older while it waits,
// so a voter that refused it would do so forever, and might leave the cluster without a leader.
func CheckRewind(command []byte, now time.Time) error {
	if len(command) < 10 || kind(command[1]) != kindRewind {
		return nil
	}
	if behind := now.UnixMilli() - int64(binary.LittleEndian.Uint64(command[2:])); behind > maxBehindMS {
		return fmt.Errorf("the leader sets the cluster's clock to %s behind this node's clock: check the clocks of both nodes", time.Duration(min(behind, 1<<43))*time.Millisecond)
	}
	return nil
}

// leapKeptMS is how long a leap waits for another command that bears it out.
const leapKeptMS = int64(24 * time.Hour / time.Millisecond)

// leap is the latest time that a command has told from beyond maxLeapMS, and what the clock
// said then; zero if there is none.
type leap struct {
	toMS, atMS int64
}

// tell takes in the time that a command tells. A leap counts as far as two commands have told
// it: so a single one, of a leader that lies or whose clock is wrong, makes nothing expire and
// does not stop the clock for those that follow, while a cluster that was off for months has
// the right time again with its second command.
func (s *State) tell(nowMS int64) {
	if s.CommandVersion() < 2 {
		s.nowMS = max(s.nowMS, nowMS)
		return
	}
	if nowMS > s.nowMS+maxLeapMS {
		s.nowMS = max(s.nowMS, min(s.leap.toMS, nowMS))
		s.leap = leap{max(s.leap.toMS, nowMS), s.nowMS}
	} else {
		s.nowMS = max(s.nowMS, nowMS)
	}
	if s.leap.toMS <= s.nowMS || s.leap.atMS+leapKeptMS < s.nowMS {
		s.leap = leap{}
	}
}

// Leaps says whether a command of that time would move the clock further than one command
// may. Who proposes it should have the clock told by others first, such as Expire: whatever it
// dates would be dated by the clock as it stood.
func (s *State) Leaps(nowMS int64) bool {
	return s.CommandVersion() >= 2 && s.nowMS != 0 && nowMS > s.nowMS+maxLeapMS
}
