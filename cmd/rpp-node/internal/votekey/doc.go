// Package votekey keeps a validator's secret keys as files, and signs with them.
//
// A key serves one epoch of the chain: a tree of one-time signature keys, a leaf for each duty
// of each slot, and a tree of VRF secrets. Both come from one seed, which is what a file holds.
//
// A leaf signs once, ever. The Signer asks the cluster's Ledger for the leaf first, which gives
// it to one asker only, whoever has copies of the key; then it notes it on disk (store/signer);
// then it signs. When it opens, it goes on above all that either knows of. So it may be killed at
// any moment, and a folder may come back from a backup: leaves are lost, none is used twice.
//
// A key is registered only by the call of Rotate that generated it. A file that the cluster does
// not know is never registered, because the cluster may have forgotten the leaves that it spent.
//
// Called by 'rpp-node validator vrf'. No goroutines.
package votekey
