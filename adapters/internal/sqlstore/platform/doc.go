// Package platform has the parts of the store that depend on the operating system:
// advisory locks, and facts about files and disks. On a system without one of them, the
// function does nothing, or returns that the answer is unknown.
package platform

// minFreeSpace is the free space, in bytes, below which a disk counts as full.
const minFreeSpace = 1 << 20
