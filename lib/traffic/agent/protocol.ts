import { z } from 'zod'
import { operationAccess } from '../driver/client/access.ts'
import { takeoverSchema } from '../workloads/agenda.ts'
import { packedRecord } from './packed-records.ts'
import { packedRowsSchema } from './packed-rows.ts'
import { givenReceiptSchema } from '../../base/model/operation.ts'
import { busySpanSchema } from '../../base/model/busy-span.ts'

/**
 * The protocol between the harness and its agents: HTTP on one port of the agent's pod. The requests
 * go through the API server's proxy. If the proxy can't reach the pod, they go through
 * `node agent.mjs ctl` in the pod. That program reads a CtlRequest from each line of its input, and
 * answers each with a line.
 *
 *     POST /piece?of=DIGEST&index=N   a part of a client's orders as JSON, gzip and base64
 *     POST /load                      LoadRequest; the schedule is durable when it is answered
 *     POST /set-up                    one try of the driver's setUp, after a load; SetUpAnswer
 *     POST /fill                      FillRequest, after a load; FillAnswer
 *     POST /mark                      MarkRequest, after a load; MarkAnswer
 *     POST /receipts                  receipts of a team's load, for the reads; answers the status
 *     POST /start                     StartRequest; answers the status
 *     POST /take-over                 TakeOverRequest; answers the status
 *     POST /stop                      nothing more is sent; operations under way are waited for
 *     GET  /clock                     ClockReading
 *     GET  /report?after=N            the status in the first line, then chunks, a line each
 *
 * All times are nanoseconds on the clock of the agent's incarnation, which starts with its process
 * and never jumps; records count from the workload's start.
 */
export const AGENT_PORT = 8099

/** Marks the agent's own answers, as opposed to those of a proxy on the way. */
export const AGENT_HEADER = 'x-zonefall-agent'

/** The part of a packed schedule that travels in one request. */
export const PIECE_CHARACTERS = 256 * 1024

export const ctlRequest = z.object({
  method: z.enum(['GET', 'POST']),
  path: z.string(),
  body: z.string().optional(),
})

/** Status 0: the agent did not answer; `text` says why. */
export const ctlAnswer = z.object({ status: z.int(), text: z.string() })
export type CtlAnswer = z.infer<typeof ctlAnswer>

export const loadRequest = z.object({
  /** SHA-256 of the schedule's text, in hexadecimal. */
  digest: z.string(),
  pieces: z.int().min(1),
  database: operationAccess,
})
export type LoadRequest = z.infer<typeof loadRequest>

export const receiptsRequest = z.object({
  sample: z.string().optional(),
  receipts: z.array(givenReceiptSchema),
  /** Set for receipts of the background load, which an agent keeps only for a while. */
  background: z.boolean().optional(),
})
export type ReceiptsRequest = z.infer<typeof receiptsRequest>

/** It has no problem if the test data was made. */
export const setUpAnswer = z.object({
  problem: z.string().optional(),
  /** The stack of the error that has caused the problem. */
  stack: z.string().optional(),
  /** A receipt from the trial of a team's load. */
  sample: z.string().optional(),
  /** Whether another try is of no use. */
  isFinal: z.boolean().optional(),
  /** Whether it could not even connect, and so has made nothing. */
  isUnsent: z.boolean().optional(),
})
export type SetUpAnswer = z.infer<typeof setUpAnswer>

export const startRequest = z.object({
  startClockNs: z.number(),
  isLate: z.boolean().default(false),
})

/** The zones whose load the agent shares with the others from now on. */
export const takeOverRequest = z.object({
  away: z.array(z.string()).readonly(),
  /** 1.5 if it shares one zone's load with one other client. */
  zonesCarried: z.number().min(1),
})
export type TakeOverRequest = z.infer<typeof takeOverRequest>

export const clockReading = z.object({ incarnation: z.int(), clockNs: z.number() })
export type ClockReading = z.infer<typeof clockReading>

const counts = z.object({ ok: z.int(), fail: z.int(), info: z.int() })

/** One client of an agent: a process with its schedule. */
const clientStatus = z.object({
  process: z.string(),
  /** Due time of the next operation that was not sent; absent when all were. */
  nextDueNs: z.number().optional(),
  counts,
  inFlight: z.int(),
  /** All operations with a lower index were sent or skipped. */
  passed: z.int(),
  /** Those of this incarnation. A new one begins without any zone to stand in for. */
  takeovers: z.array(takeoverSchema).readonly(),
})
export type ClientStatus = z.infer<typeof clientStatus>

export const agentStatus = z.object({
  /** Counts the starts of the agent's process, from 1. */
  incarnation: z.int(),
  phase: z.enum(['empty', 'loaded', 'running', 'stopping', 'stopped', 'broken']),
  clockNs: z.number(),
  /** The time on this incarnation's clock at which the workload's time is 0. */
  startClockNs: z.number().optional(),
  clients: z.array(clientStatus),
  /** Number of the newest chunk that is durable; 0 before the first. */
  lastChunk: z.int(),
  /** The reason why the agent can't go on. */
  problem: z.string().optional(),
})
export type AgentStatus = z.infer<typeof agentStatus>

/** Records that became durable together. Numbers rise by one over all incarnations. */
export const chunk = z.object({
  chunk: z.int(),
  incarnation: z.int(),
  /** The time on that incarnation's clock at which the workload's time is 0. */
  startClockNs: z.number(),
  records: z.array(packedRecord),
  /** Those of the background load. */
  background: packedRowsSchema.exactOptional(),
  /** The times since the last chunk in which the process had no CPU time to spare. */
  busy: z.array(busySpanSchema).readonly().exactOptional(),
})
export type Chunk = z.infer<typeof chunk>
