// Package settings defines the cluster settings: the configuration keys of which one value applies to the whole cluster.
// The table All drives their parsing, validation, listing and documentation.
//
// The founder's file gives a cluster its first values, and the replicated state stores them. Afterwards only an
// operator's command changes a value. Every voter reports its file to the leader as a Report, so that the status can
// name a file that asks for another value.
//
// The state of an older release lacks some values, which only the voters' files have. Migrate gives those settings the
// safest value of all files. A value is safer if it deletes, fails and refuses less.
package settings
