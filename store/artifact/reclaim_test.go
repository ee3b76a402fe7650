package artifact

import (
	"path"
	"testing"
)

// A voter that has only copied proofs gets no further writes that would start a compaction.
func TestDeletedProofsFreeTheirSpace(t *testing.T) {
	const proofBytes = fileBytes / 2
	n := newNode(t)
	for i := range uint64(uncompactedBytesMin/proofBytes + 1) {
		n.put(Proof, bytesOf(i, proofBytes))
	}
	n.must(n.db.Flush())
	n.now = n.now.Add(2 * DefaultPin)
	n.sweep()
	n.reopen() // Closing waits for the removal of obsolete files.
	if used := n.diskBytes(testOptions(n.fs).Dir); used > uncompactedBytesMin/4 {
		t.Errorf("an empty store takes %d bytes", used)
	}
}

// diskBytes sums the sizes of the tables and blob files in a directory.
func (n *node) diskBytes(dir string) (sum int64) {
	names, err := n.fs.List(dir)
	n.must(err)
	for _, name := range names {
		info, err := n.fs.Stat(n.fs.PathJoin(dir, name))
		if extension := path.Ext(name); err == nil && (extension == ".sst" || extension == ".blob") {
			sum += info.Size()
		}
	}
	return sum
}
