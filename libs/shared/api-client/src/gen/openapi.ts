/* oxlint-disable */
// Made from apps/api/openapi.json by `npm run generate --workspace @windlass/api-client`.
// A test compares the two: change the API's routes, never this file.

export interface paths {
    "/api/v1/ping": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Check that the server responds
         * @description Needs no authentication, and does not check other systems. For those, use /ready.
         */
        get: operations["ping"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/requests/create": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Create a deployment
         * @description Accepts the request and responds immediately. A worker then applies it. A retry with the same X-Request-ID and payload returns the same request (200), or 409 if the deployment was deleted since. With dryRun=server, nothing is changed.
         */
        post: operations["createDeploymentRequest"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get a deployment
         * @description The state in the cluster. A deployment exists here after its first revision was applied.
         */
        get: operations["getDeployment"];
        /**
         * Create or update a deployment
         * @description Creates the deployment, or adds a revision if it differs from the body. Fields of the body are set, and fields that only the last spec has are removed. If nothing differs, nothing changes (200).
         */
        put: operations["putDeployment"];
        post?: never;
        /** Delete a deployment by its name */
        delete: operations["deleteDeployment"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/requests": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List requests
         * @description Your requests and those of your teams, newest first. Admins get the requests of all users.
         */
        get: operations["listDeploymentRequests"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/requests/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a request */
        get: operations["getDeploymentRequest"];
        put?: never;
        post?: never;
        /**
         * Delete a deployment by its request
         * @description Adds a revision of type DELETE to the request. A retry returns the same request (200). The request succeeds when the deployment is gone from the cluster. Then the identifier is free again.
         */
        delete: operations["deleteDeploymentRequest"];
        options?: never;
        head?: never;
        /**
         * Change a deployment
         * @description Adds a revision to the request (type UPDATE, status CREATED). The body is a JSON merge patch (RFC 7396), as application/json or application/merge-patch+json.
         */
        patch: operations["updateDeploymentRequest"];
        trace?: never;
    };
    "/api/v1/deployments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List deployments
         * @description Your deployments and those of your teams, with their state in the cluster. Admins get the deployments of all users.
         */
        get: operations["listDeployments"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/history": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the revisions of a deployment
         * @description Newest first. You can roll back to these revisions.
         */
        get: operations["listDeploymentRevisions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/pods": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the pods of a deployment
         * @description Read from the cluster, newest first.
         */
        get: operations["listDeploymentPods"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/logs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get or follow the logs of a deployment
         * @description At most 256 KiB for each pod. With `follow`, each line is an event without a name. The event `warning` names a pod whose log has failed, and `end` says why the stream ends. Each read is in the audit trail.
         */
        get: operations["getDeploymentLogs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the Kubernetes events of a deployment
         * @description Events of the Deployment, its newest replica sets, and up to 10 pods (failing pods first). Newest first. Kubernetes keeps them for an hour.
         */
        get: operations["listDeploymentEvents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/scale": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Set the number of replicas */
        post: operations["scaleDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/restart": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Restart the pods
         * @description Replaces all pods with new ones, according to the strategy.
         */
        post: operations["restartDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/pause": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Pause the rollout
         * @description Changes are still accepted, but pods are not replaced until you resume the rollout.
         */
        post: operations["pauseDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Resume the rollout */
        post: operations["resumeDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/rollback": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Roll back to an earlier revision
         * @description Restores the spec of an earlier revision. Without a revision in the body, it only restores the pods: those of the last version that ran with ready pods, or of the one before if that version is running now. A second rollback in a row changes nothing. The number of replicas does not change, and a paused rollout stays paused.
         */
        post: operations["rollbackDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/adopt": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Take over a running Deployment
         * @description Reads the Deployment as a spec, and manages it under this identifier. Only its own labels and annotations change, so no pod restarts. Later changes only patch the fields that they name. If another tool may still manage it, the response has a Warning header.
         */
        post: operations["adoptDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/deployments/{id}/unadopt": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stop managing a deployment, and leave it running
         * @description Removes the labels and annotations of Windlass, and frees the identifier (type DELETE). The pods keep running. Only admins can do this for a deployment that Windlass has created, or in a namespace without a team.
         */
        post: operations["unadoptDeployment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/unknown-objects": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the objects that have no record
         * @description Deployments and databases of another installation, or created after the backup that was restored. Only for viewers and admins.
         */
        get: operations["listUnknownObjects"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Follow changes
         * @description Server-sent events for your resources and those of your teams (for admins: of all users), or for a single request, deployment or database. The first event is `ready`. After a `gap`, events are missing: read the current state again. To resume a stream, send Last-Event-ID.
         */
        get: operations["streamEvents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dead-letters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List dead letters
         * @description Work that failed after all retries, with the reason and the number of attempts, newest first.
         */
        get: operations["listDeadLetters"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dead-letters/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a dead letter */
        get: operations["getDeadLetter"];
        put?: never;
        post?: never;
        /**
         * Drop a dead letter
         * @description It can't be replayed after that. The status of the request is still FAILURE.
         */
        delete: operations["dropDeadLetter"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dead-letters/{id}/replay": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Retry a dead letter
         * @description Adds a revision with the same spec, and sets the request to CREATED. Not possible if there is a newer revision, or if the change is no longer allowed.
         */
        post: operations["replayDeadLetter"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/dead-letters/replay": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Retry several dead letters
         * @description Those in `ids`, or else all: newest first, up to `limit`. Call it again while `more` is true.
         */
        post: operations["replayDeadLetters"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Read the audit trail
         * @description Your changes and refused calls, and the changes in the namespaces of your teams, newest first. Admins get the entries of all users.
         */
        get: operations["listAudit"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List databases
         * @description Your databases and those of your teams, newest first, including deleted ones whose data is kept. Admins get the databases of all users.
         */
        get: operations["listDatabases"];
        put?: never;
        /**
         * Create a database
         * @description Accepts the request and responds immediately, even during an outage of the cluster. If the data of a deleted database with this name was kept, the database uses it.
         */
        post: operations["createDatabase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a database */
        get: operations["getDatabase"];
        /**
         * Create or update a database
         * @description Creates the database if it does not exist. Otherwise, the differences become operations, which are accepted together or not at all. Without a difference, nothing is changed.
         */
        put: operations["putDatabase"];
        post?: never;
        /**
         * Delete a database
         * @description Its data is kept, unless you add `data=delete`. To remove the data later, delete the database again with `data=delete`.
         */
        delete: operations["deleteDatabase"];
        options?: never;
        head?: never;
        /**
         * Change the deletion protection or the drift policy
         * @description The drift policy decides what happens to direct edits of the resource.
         */
        patch: operations["changeDatabase"];
        trace?: never;
    };
    "/api/v1/databases/engines": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the engines and versions that the cluster offers */
        get: operations["listEngines"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/operations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the operations on a database
         * @description Newest first.
         */
        get: operations["listDatabaseOperations"];
        put?: never;
        /**
         * Start an operation on a database
         * @description Operations run one at a time, in order. `status` and `reason` show the result of each one.
         */
        post: operations["startDatabaseOperation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/operations/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get an operation */
        get: operations["getOperation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/operations/{id}/cancel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Cancel an operation that has not started
         * @description Once the operator has started an operation, it can't be cancelled (409).
         */
        post: operations["cancelOperation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/operations/{id}/retry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Retry an operation
         * @description Starts a new operation with the same change, if this one did not succeed.
         */
        post: operations["retryOperation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/connection": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get the address of a database
         * @description Host, port, and the Secret with the credentials. The `env` of a deployment can name the database instead. Never contains a password.
         */
        get: operations["getDatabaseConnection"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/credentials": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get the user name and password
         * @description Each read is in the audit trail. Deployments should use the Secret instead.
         */
        get: operations["getDatabaseCredentials"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/pods": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the pods of a database
         * @description Read from the cluster, newest first.
         */
        get: operations["listDatabasePods"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the Kubernetes events of a database
         * @description Events of its resource and its pods, newest first. Kubernetes keeps them for an hour.
         */
        get: operations["listDatabaseEvents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/logs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get or follow the logs of a database
         * @description At most 256 KiB for each pod. With `follow`, each line is an event without a name. The event `warning` names a pod whose log has failed, and `end` says why the stream ends. Each read is in the audit trail.
         */
        get: operations["getDatabaseLogs"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/backups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the backups of a database
         * @description Newest first. Backups are kept when the database is deleted. If its name was reused, use its ID.
         */
        get: operations["listDatabaseBackups"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/databases/{id}/drift": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Compare the resource with the spec
         * @description The current differences, and what the drift policy does about each one.
         */
        get: operations["getDatabaseDrift"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/locks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List held locks
         * @description Who holds each lock, since when, and who waits. For viewers and admins.
         */
        get: operations["listLocks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/locks/cluster": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Look at the nodes of the lock manager
         * @description Which nodes and regions answer, which node leads, and how far the others are behind. Also works without a leader. For viewers and admins.
         */
        get: operations["getLockCluster"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/locks/force-release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Take a lock away from its holder
         * @description Ends the hold with this token, and no other, so it is safe to repeat. The holder may keep working: only fencing protects your data. For admins.
         */
        post: operations["forceReleaseLock"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/streams": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get the workers, shards, lag and moves of all streams
         * @description For viewers and admins. Lease consumers report every 5 s.
         */
        get: operations["getStreams"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get your groups, teams and namespaces
         * @description Start here if you get 404 for something of your team.
         */
        get: operations["getMe"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/overview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * See what is wrong
         * @description The problems of this region, worst first, a line for each job, and the changes of the last hour. Each part has 500 ms to answer by default, and says how old it is.
         */
        get: operations["getOverview"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/why/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * See why something is in its state
         * @description For each deployment, database, stream application and held lock with this name: its state, since when, the cause, what still works, and the next steps.
         */
        get: operations["explain"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /**
         * @description A problem document (RFC 9457).
         * @example {
         *       "type": "https://windlass.dev/problems/validation-failed",
         *       "title": "The request is not valid",
         *       "status": 400,
         *       "detail": "One field is not valid.",
         *       "instance": "/api/v1/deployments/requests/create",
         *       "code": "validation-failed",
         *       "errors": [
         *         {
         *           "field": "replicas",
         *           "message": "must be at most 1000",
         *           "limit": 1000
         *         }
         *       ]
         *     }
         */
        Problem: {
            /**
             * Format: uri
             * @description Identifies the kind of problem.
             */
            type: string;
            title: string;
            status: number;
            /** @description What is wrong in this case. */
            detail: string;
            /** @description Path of the request. */
            instance: string;
            /** @description Identifies the error. It is the last part of `type`. */
            code: string;
            /** @description All invalid fields. */
            errors: {
                field: string;
                message: string;
                /** @description The limit that was exceeded. */
                limit?: number | string;
            }[];
        } & {
            [key: string]: unknown;
        };
        /** @description The spec of a deployment. */
        DeploymentSpec: {
            /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
            image: string;
            /** @description Number of pods. */
            replicas: number;
            /** @description Ports that the container listens on. */
            ports?: {
                /** @description Port name, unique within its list. */
                name?: string;
                /** @description Port number. */
                containerPort: number;
                /**
                 * @description Transport protocol; TCP by default.
                 * @enum {string}
                 */
                protocol?: "TCP" | "UDP" | "SCTP";
                /** @description Port number. */
                hostPort?: number;
            }[];
            /** @description Environment variables. */
            env?: {
                name: string;
                /** @description Literal value. */
                value?: string;
                /** @description The value is a key of a Secret. */
                secretKeyRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The value is a key of a ConfigMap. */
                configMapKeyRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                database?: {
                    /** @description Name of a database that Windlass manages. */
                    name: string;
                    /**
                     * @description The connection detail that the variable gets.
                     * @enum {string}
                     */
                    key: "host" | "port" | "database" | "username" | "password";
                };
            }[];
            /** @description Secrets and ConfigMaps whose keys all become environment variables. */
            envFrom?: {
                /** @description Prefix for the name of each variable. */
                prefix?: string;
                secretRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
                configMapRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
            }[];
            resources?: {
                /** @description Reserved resources, such as {"cpu": "100m"}. */
                requests?: {
                    [key: string]: string;
                };
                /** @description Maximum resources. */
                limits?: {
                    [key: string]: string;
                };
            };
            /** @description Replaces the entry point of the image. */
            command?: string[];
            /** @description Replaces the arguments of the image. */
            args?: string[];
            /** @description Restarts the container when it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            livenessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Sends no traffic to the pod while it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            readinessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Delays the other probes until it succeeds. Exactly one of httpGet, tcpSocket, grpc and exec. */
            startupProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Labels of the deployment and its pods. */
            labels?: {
                [key: string]: string;
            };
            /** @description Annotations of the deployment and its pods. */
            annotations?: {
                [key: string]: string;
            };
            /** @description Volumes and their mounts. */
            volumes?: {
                /** @description Name of the volume. Items with the same name mount the same volume. */
                name: string;
                /** @description Absolute path in the container. */
                mountPath: string;
                /** @description Path within the volume. */
                subPath?: string;
                readOnly?: boolean;
                configMap?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    optional?: boolean;
                };
                secret?: {
                    /** @description Name of the Secret. */
                    secretName: string;
                    optional?: boolean;
                };
                emptyDir?: {
                    /**
                     * @description Memory: uses a tmpfs.
                     * @enum {string}
                     */
                    medium?: "Memory";
                    sizeLimit?: string;
                };
            }[];
            /** @description Containers that run to completion, in this order, before the main one starts. */
            initContainers?: {
                /** @description Name of the container, unique within the pod. */
                name: string;
                /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
                image: string;
                /** @description Environment variables. */
                env?: {
                    name: string;
                    /** @description Literal value. */
                    value?: string;
                    /** @description The value is a key of a Secret. */
                    secretKeyRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The value is a key of a ConfigMap. */
                    configMapKeyRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                    database?: {
                        /** @description Name of a database that Windlass manages. */
                        name: string;
                        /**
                         * @description The connection detail that the variable gets.
                         * @enum {string}
                         */
                        key: "host" | "port" | "database" | "username" | "password";
                    };
                }[];
                /** @description Secrets and ConfigMaps whose keys all become environment variables. */
                envFrom?: {
                    /** @description Prefix for the name of each variable. */
                    prefix?: string;
                    secretRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                    configMapRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                }[];
                resources?: {
                    /** @description Reserved resources, such as {"cpu": "100m"}. */
                    requests?: {
                        [key: string]: string;
                    };
                    /** @description Maximum resources. */
                    limits?: {
                        [key: string]: string;
                    };
                };
                /** @description Replaces the entry point of the image. */
                command?: string[];
                /** @description Replaces the arguments of the image. */
                args?: string[];
                volumeMounts?: {
                    /** @description Name of one of the `volumes`. */
                    name: string;
                    /** @description Absolute path in the container. */
                    mountPath: string;
                    /** @description Path within the volume. */
                    subPath?: string;
                    readOnly?: boolean;
                }[];
                /** @description Must meet the configured Pod Security Standard. User, group and seccomp profile default to those of the main container. */
                securityContext?: {
                    privileged?: boolean;
                    allowPrivilegeEscalation?: boolean;
                    runAsNonRoot?: boolean;
                    /** @description User ID. */
                    runAsUser?: number;
                    /** @description Group ID. */
                    runAsGroup?: number;
                    readOnlyRootFilesystem?: boolean;
                    capabilities?: {
                        add?: string[];
                        drop?: string[];
                    };
                    seccompProfile?: {
                        /**
                         * @description Kind of profile.
                         * @enum {string}
                         */
                        type: "RuntimeDefault" | "Unconfined" | "Localhost";
                        /** @description Path of the profile on the node. */
                        localhostProfile?: string;
                    };
                };
            }[];
            /** @description Labels that a node must have to run the pods. */
            nodeSelector?: {
                [key: string]: string;
            };
            /** @description Taints of nodes that the pods accept. Never those of the control plane. */
            tolerations?: {
                /** @description Key of the taint. */
                key?: string;
                /**
                 * @description Equal by default. Exists: any value.
                 * @enum {string}
                 */
                operator?: "Equal" | "Exists";
                /** @description Value of the taint. */
                value?: string;
                /**
                 * @description Default: all effects.
                 * @enum {string}
                 */
                effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
                /** @description Seconds until the pod is evicted (NoExecute). Default: never. */
                tolerationSeconds?: number;
            }[];
            /** @description Service account that the pods run as. */
            serviceAccountName?: string;
            /** @description Secrets for pulling the image. */
            imagePullSecrets?: string[];
            /** @description Must meet the configured Pod Security Standard. */
            securityContext?: {
                privileged?: boolean;
                allowPrivilegeEscalation?: boolean;
                runAsNonRoot?: boolean;
                /** @description User ID. */
                runAsUser?: number;
                /** @description Group ID. */
                runAsGroup?: number;
                /** @description Group ID of volumes. */
                fsGroup?: number;
                readOnlyRootFilesystem?: boolean;
                capabilities?: {
                    add?: string[];
                    drop?: string[];
                };
                seccompProfile?: {
                    /**
                     * @description Kind of profile.
                     * @enum {string}
                     */
                    type: "RuntimeDefault" | "Unconfined" | "Localhost";
                    /** @description Path of the profile on the node. */
                    localhostProfile?: string;
                };
            };
            strategy?: {
                /**
                 * @description How pods are replaced.
                 * @enum {string}
                 */
                type: "RollingUpdate" | "Recreate";
                /** @description Extra pods during an update (RollingUpdate). */
                maxSurge?: number | string;
                /** @description Pods that may be missing during an update (RollingUpdate). */
                maxUnavailable?: number | string;
            };
            /** @description Seconds that a pod must be ready before it counts as available. */
            minReadySeconds?: number;
            /** @description Seconds without progress after which a rollout is Degraded. */
            progressDeadlineSeconds?: number;
            /** @description Old replica sets that are kept. */
            revisionHistoryLimit?: number;
            /** @description Seconds that a pod has to shut down. */
            terminationGracePeriodSeconds?: number;
            /** @description A Service of the same name in front of the pods. */
            service?: {
                /**
                 * @description ClusterIP by default.
                 * @enum {string}
                 */
                type?: "ClusterIP" | "NodePort" | "LoadBalancer";
                ports: {
                    /** @description Port name; required if there are several ports. */
                    name?: string;
                    /** @description Port number. */
                    port: number;
                    /** @description The container's port. Default: the same port. */
                    targetPort?: number | string;
                    /**
                     * @description Transport protocol; TCP by default.
                     * @enum {string}
                     */
                    protocol?: "TCP" | "UDP" | "SCTP";
                }[];
            };
            /** @description An Ingress of the same name, for the first port of `service`. */
            ingress?: {
                /** @description Host name. The annotation `windlass.dev/hosts` of the team's namespace must allow it. */
                host: string;
                /** @description Matches this path and all below it; / by default. */
                path?: string;
            };
            /** @description The rollout is paused. */
            paused?: boolean;
            /** @description When a restart was last requested. */
            restartedAt?: string;
        };
        /**
         * @description A new deployment. Defaults: the configured namespace, and 1 replica.
         * @example {
         *       "identifier": "web",
         *       "image": "nginx:1.27"
         *     }
         * @example {
         *       "identifier": "shop",
         *       "image": "ghcr.io/acme/shop:2.4.1",
         *       "namespace": "shop",
         *       "replicas": 3,
         *       "ports": [
         *         {
         *           "name": "http",
         *           "containerPort": 8080
         *         }
         *       ],
         *       "env": [
         *         {
         *           "name": "LOG_LEVEL",
         *           "value": "info"
         *         },
         *         {
         *           "name": "DB_PASSWORD",
         *           "secretKeyRef": {
         *             "name": "shop-db",
         *             "key": "password"
         *           }
         *         }
         *       ],
         *       "resources": {
         *         "requests": {
         *           "cpu": "100m",
         *           "memory": "128Mi"
         *         },
         *         "limits": {
         *           "memory": "256Mi"
         *         }
         *       },
         *       "readinessProbe": {
         *         "httpGet": {
         *           "path": "/ready",
         *           "port": "http"
         *         },
         *         "periodSeconds": 5
         *       },
         *       "service": {
         *         "ports": [
         *           {
         *             "port": 80,
         *             "targetPort": "http"
         *           }
         *         ]
         *       }
         *     }
         */
        CreateDeploymentRequest: {
            /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
            identifier: string;
            /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
            image: string;
            /** @description Kubernetes namespace. */
            namespace?: string;
            /** @description Number of pods. */
            replicas?: number;
            /** @description Ports that the container listens on. */
            ports?: {
                /** @description Port name, unique within its list. */
                name?: string;
                /** @description Port number. */
                containerPort: number;
                /**
                 * @description Transport protocol; TCP by default.
                 * @enum {string}
                 */
                protocol?: "TCP" | "UDP" | "SCTP";
                /** @description Port number. */
                hostPort?: number;
            }[];
            /** @description Environment variables. */
            env?: {
                name: string;
                /** @description Literal value. */
                value?: string;
                /** @description The value is a key of a Secret. */
                secretKeyRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The value is a key of a ConfigMap. */
                configMapKeyRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                database?: {
                    /** @description Name of a database that Windlass manages. */
                    name: string;
                    /**
                     * @description The connection detail that the variable gets.
                     * @enum {string}
                     */
                    key: "host" | "port" | "database" | "username" | "password";
                };
            }[];
            /** @description Secrets and ConfigMaps whose keys all become environment variables. */
            envFrom?: {
                /** @description Prefix for the name of each variable. */
                prefix?: string;
                secretRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
                configMapRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
            }[];
            resources?: {
                /** @description Reserved resources, such as {"cpu": "100m"}. */
                requests?: {
                    [key: string]: string;
                };
                /** @description Maximum resources. */
                limits?: {
                    [key: string]: string;
                };
            };
            /** @description Replaces the entry point of the image. */
            command?: string[];
            /** @description Replaces the arguments of the image. */
            args?: string[];
            /** @description Restarts the container when it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            livenessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Sends no traffic to the pod while it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            readinessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Delays the other probes until it succeeds. Exactly one of httpGet, tcpSocket, grpc and exec. */
            startupProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Labels of the deployment and its pods. */
            labels?: {
                [key: string]: string;
            };
            /** @description Annotations of the deployment and its pods. */
            annotations?: {
                [key: string]: string;
            };
            /** @description Volumes and their mounts. */
            volumes?: {
                /** @description Name of the volume. Items with the same name mount the same volume. */
                name: string;
                /** @description Absolute path in the container. */
                mountPath: string;
                /** @description Path within the volume. */
                subPath?: string;
                readOnly?: boolean;
                configMap?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    optional?: boolean;
                };
                secret?: {
                    /** @description Name of the Secret. */
                    secretName: string;
                    optional?: boolean;
                };
                emptyDir?: {
                    /**
                     * @description Memory: uses a tmpfs.
                     * @enum {string}
                     */
                    medium?: "Memory";
                    sizeLimit?: string;
                };
            }[];
            /** @description Containers that run to completion, in this order, before the main one starts. */
            initContainers?: {
                /** @description Name of the container, unique within the pod. */
                name: string;
                /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
                image: string;
                /** @description Environment variables. */
                env?: {
                    name: string;
                    /** @description Literal value. */
                    value?: string;
                    /** @description The value is a key of a Secret. */
                    secretKeyRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The value is a key of a ConfigMap. */
                    configMapKeyRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                    database?: {
                        /** @description Name of a database that Windlass manages. */
                        name: string;
                        /**
                         * @description The connection detail that the variable gets.
                         * @enum {string}
                         */
                        key: "host" | "port" | "database" | "username" | "password";
                    };
                }[];
                /** @description Secrets and ConfigMaps whose keys all become environment variables. */
                envFrom?: {
                    /** @description Prefix for the name of each variable. */
                    prefix?: string;
                    secretRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                    configMapRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                }[];
                resources?: {
                    /** @description Reserved resources, such as {"cpu": "100m"}. */
                    requests?: {
                        [key: string]: string;
                    };
                    /** @description Maximum resources. */
                    limits?: {
                        [key: string]: string;
                    };
                };
                /** @description Replaces the entry point of the image. */
                command?: string[];
                /** @description Replaces the arguments of the image. */
                args?: string[];
                volumeMounts?: {
                    /** @description Name of one of the `volumes`. */
                    name: string;
                    /** @description Absolute path in the container. */
                    mountPath: string;
                    /** @description Path within the volume. */
                    subPath?: string;
                    readOnly?: boolean;
                }[];
                /** @description Must meet the configured Pod Security Standard. User, group and seccomp profile default to those of the main container. */
                securityContext?: {
                    privileged?: boolean;
                    allowPrivilegeEscalation?: boolean;
                    runAsNonRoot?: boolean;
                    /** @description User ID. */
                    runAsUser?: number;
                    /** @description Group ID. */
                    runAsGroup?: number;
                    readOnlyRootFilesystem?: boolean;
                    capabilities?: {
                        add?: string[];
                        drop?: string[];
                    };
                    seccompProfile?: {
                        /**
                         * @description Kind of profile.
                         * @enum {string}
                         */
                        type: "RuntimeDefault" | "Unconfined" | "Localhost";
                        /** @description Path of the profile on the node. */
                        localhostProfile?: string;
                    };
                };
            }[];
            /** @description Labels that a node must have to run the pods. */
            nodeSelector?: {
                [key: string]: string;
            };
            /** @description Taints of nodes that the pods accept. Never those of the control plane. */
            tolerations?: {
                /** @description Key of the taint. */
                key?: string;
                /**
                 * @description Equal by default. Exists: any value.
                 * @enum {string}
                 */
                operator?: "Equal" | "Exists";
                /** @description Value of the taint. */
                value?: string;
                /**
                 * @description Default: all effects.
                 * @enum {string}
                 */
                effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
                /** @description Seconds until the pod is evicted (NoExecute). Default: never. */
                tolerationSeconds?: number;
            }[];
            /** @description Service account that the pods run as. */
            serviceAccountName?: string;
            /** @description Secrets for pulling the image. */
            imagePullSecrets?: string[];
            /** @description Must meet the configured Pod Security Standard. */
            securityContext?: {
                privileged?: boolean;
                allowPrivilegeEscalation?: boolean;
                runAsNonRoot?: boolean;
                /** @description User ID. */
                runAsUser?: number;
                /** @description Group ID. */
                runAsGroup?: number;
                /** @description Group ID of volumes. */
                fsGroup?: number;
                readOnlyRootFilesystem?: boolean;
                capabilities?: {
                    add?: string[];
                    drop?: string[];
                };
                seccompProfile?: {
                    /**
                     * @description Kind of profile.
                     * @enum {string}
                     */
                    type: "RuntimeDefault" | "Unconfined" | "Localhost";
                    /** @description Path of the profile on the node. */
                    localhostProfile?: string;
                };
            };
            strategy?: {
                /**
                 * @description How pods are replaced.
                 * @enum {string}
                 */
                type: "RollingUpdate" | "Recreate";
                /** @description Extra pods during an update (RollingUpdate). */
                maxSurge?: number | string;
                /** @description Pods that may be missing during an update (RollingUpdate). */
                maxUnavailable?: number | string;
            };
            /** @description Seconds that a pod must be ready before it counts as available. */
            minReadySeconds?: number;
            /** @description Seconds without progress after which a rollout is Degraded. */
            progressDeadlineSeconds?: number;
            /** @description Old replica sets that are kept. */
            revisionHistoryLimit?: number;
            /** @description Seconds that a pod has to shut down. */
            terminationGracePeriodSeconds?: number;
            /** @description A Service of the same name in front of the pods. */
            service?: {
                /**
                 * @description ClusterIP by default.
                 * @enum {string}
                 */
                type?: "ClusterIP" | "NodePort" | "LoadBalancer";
                ports: {
                    /** @description Port name; required if there are several ports. */
                    name?: string;
                    /** @description Port number. */
                    port: number;
                    /** @description The container's port. Default: the same port. */
                    targetPort?: number | string;
                    /**
                     * @description Transport protocol; TCP by default.
                     * @enum {string}
                     */
                    protocol?: "TCP" | "UDP" | "SCTP";
                }[];
            };
            /** @description An Ingress of the same name, for the first port of `service`. */
            ingress?: {
                /** @description Host name. The annotation `windlass.dev/hosts` of the team's namespace must allow it. */
                host: string;
                /** @description Matches this path and all below it; / by default. */
                path?: string;
            };
        };
        /**
         * @description The desired state of a deployment. Without namespace or replicas, an existing one keeps its own, and a new one gets the configured namespace and 1 replica.
         * @example {
         *       "image": "nginx:1.27",
         *       "replicas": 2
         *     }
         */
        PutDeploymentRequest: {
            /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
            image: string;
            /** @description Kubernetes namespace. */
            namespace?: string;
            /** @description Number of pods. */
            replicas?: number;
            /** @description Ports that the container listens on. */
            ports?: {
                /** @description Port name, unique within its list. */
                name?: string;
                /** @description Port number. */
                containerPort: number;
                /**
                 * @description Transport protocol; TCP by default.
                 * @enum {string}
                 */
                protocol?: "TCP" | "UDP" | "SCTP";
                /** @description Port number. */
                hostPort?: number;
            }[];
            /** @description Environment variables. */
            env?: {
                name: string;
                /** @description Literal value. */
                value?: string;
                /** @description The value is a key of a Secret. */
                secretKeyRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The value is a key of a ConfigMap. */
                configMapKeyRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                database?: {
                    /** @description Name of a database that Windlass manages. */
                    name: string;
                    /**
                     * @description The connection detail that the variable gets.
                     * @enum {string}
                     */
                    key: "host" | "port" | "database" | "username" | "password";
                };
            }[];
            /** @description Secrets and ConfigMaps whose keys all become environment variables. */
            envFrom?: {
                /** @description Prefix for the name of each variable. */
                prefix?: string;
                secretRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
                configMapRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
            }[];
            resources?: {
                /** @description Reserved resources, such as {"cpu": "100m"}. */
                requests?: {
                    [key: string]: string;
                };
                /** @description Maximum resources. */
                limits?: {
                    [key: string]: string;
                };
            };
            /** @description Replaces the entry point of the image. */
            command?: string[];
            /** @description Replaces the arguments of the image. */
            args?: string[];
            /** @description Restarts the container when it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            livenessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Sends no traffic to the pod while it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            readinessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Delays the other probes until it succeeds. Exactly one of httpGet, tcpSocket, grpc and exec. */
            startupProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string;
                    /** @description Port, by number or name. */
                    port: number | string;
                    /**
                     * @description HTTP by default.
                     * @enum {string}
                     */
                    scheme?: "HTTP" | "HTTPS";
                };
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port: number | string;
                };
                grpc?: {
                    /** @description Port number. */
                    port: number;
                    /** @description Name of the gRPC service to check. */
                    service?: string;
                };
                exec?: {
                    /** @description Command to run. */
                    command: string[];
                };
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number;
                /** @description Seconds between checks. */
                periodSeconds?: number;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number;
            };
            /** @description Labels of the deployment and its pods. */
            labels?: {
                [key: string]: string;
            };
            /** @description Annotations of the deployment and its pods. */
            annotations?: {
                [key: string]: string;
            };
            /** @description Volumes and their mounts. */
            volumes?: {
                /** @description Name of the volume. Items with the same name mount the same volume. */
                name: string;
                /** @description Absolute path in the container. */
                mountPath: string;
                /** @description Path within the volume. */
                subPath?: string;
                readOnly?: boolean;
                configMap?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    optional?: boolean;
                };
                secret?: {
                    /** @description Name of the Secret. */
                    secretName: string;
                    optional?: boolean;
                };
                emptyDir?: {
                    /**
                     * @description Memory: uses a tmpfs.
                     * @enum {string}
                     */
                    medium?: "Memory";
                    sizeLimit?: string;
                };
            }[];
            /** @description Containers that run to completion, in this order, before the main one starts. */
            initContainers?: {
                /** @description Name of the container, unique within the pod. */
                name: string;
                /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
                image: string;
                /** @description Environment variables. */
                env?: {
                    name: string;
                    /** @description Literal value. */
                    value?: string;
                    /** @description The value is a key of a Secret. */
                    secretKeyRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The value is a key of a ConfigMap. */
                    configMapKeyRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                    database?: {
                        /** @description Name of a database that Windlass manages. */
                        name: string;
                        /**
                         * @description The connection detail that the variable gets.
                         * @enum {string}
                         */
                        key: "host" | "port" | "database" | "username" | "password";
                    };
                }[];
                /** @description Secrets and ConfigMaps whose keys all become environment variables. */
                envFrom?: {
                    /** @description Prefix for the name of each variable. */
                    prefix?: string;
                    secretRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                    configMapRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                }[];
                resources?: {
                    /** @description Reserved resources, such as {"cpu": "100m"}. */
                    requests?: {
                        [key: string]: string;
                    };
                    /** @description Maximum resources. */
                    limits?: {
                        [key: string]: string;
                    };
                };
                /** @description Replaces the entry point of the image. */
                command?: string[];
                /** @description Replaces the arguments of the image. */
                args?: string[];
                volumeMounts?: {
                    /** @description Name of one of the `volumes`. */
                    name: string;
                    /** @description Absolute path in the container. */
                    mountPath: string;
                    /** @description Path within the volume. */
                    subPath?: string;
                    readOnly?: boolean;
                }[];
                /** @description Must meet the configured Pod Security Standard. User, group and seccomp profile default to those of the main container. */
                securityContext?: {
                    privileged?: boolean;
                    allowPrivilegeEscalation?: boolean;
                    runAsNonRoot?: boolean;
                    /** @description User ID. */
                    runAsUser?: number;
                    /** @description Group ID. */
                    runAsGroup?: number;
                    readOnlyRootFilesystem?: boolean;
                    capabilities?: {
                        add?: string[];
                        drop?: string[];
                    };
                    seccompProfile?: {
                        /**
                         * @description Kind of profile.
                         * @enum {string}
                         */
                        type: "RuntimeDefault" | "Unconfined" | "Localhost";
                        /** @description Path of the profile on the node. */
                        localhostProfile?: string;
                    };
                };
            }[];
            /** @description Labels that a node must have to run the pods. */
            nodeSelector?: {
                [key: string]: string;
            };
            /** @description Taints of nodes that the pods accept. Never those of the control plane. */
            tolerations?: {
                /** @description Key of the taint. */
                key?: string;
                /**
                 * @description Equal by default. Exists: any value.
                 * @enum {string}
                 */
                operator?: "Equal" | "Exists";
                /** @description Value of the taint. */
                value?: string;
                /**
                 * @description Default: all effects.
                 * @enum {string}
                 */
                effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
                /** @description Seconds until the pod is evicted (NoExecute). Default: never. */
                tolerationSeconds?: number;
            }[];
            /** @description Service account that the pods run as. */
            serviceAccountName?: string;
            /** @description Secrets for pulling the image. */
            imagePullSecrets?: string[];
            /** @description Must meet the configured Pod Security Standard. */
            securityContext?: {
                privileged?: boolean;
                allowPrivilegeEscalation?: boolean;
                runAsNonRoot?: boolean;
                /** @description User ID. */
                runAsUser?: number;
                /** @description Group ID. */
                runAsGroup?: number;
                /** @description Group ID of volumes. */
                fsGroup?: number;
                readOnlyRootFilesystem?: boolean;
                capabilities?: {
                    add?: string[];
                    drop?: string[];
                };
                seccompProfile?: {
                    /**
                     * @description Kind of profile.
                     * @enum {string}
                     */
                    type: "RuntimeDefault" | "Unconfined" | "Localhost";
                    /** @description Path of the profile on the node. */
                    localhostProfile?: string;
                };
            };
            strategy?: {
                /**
                 * @description How pods are replaced.
                 * @enum {string}
                 */
                type: "RollingUpdate" | "Recreate";
                /** @description Extra pods during an update (RollingUpdate). */
                maxSurge?: number | string;
                /** @description Pods that may be missing during an update (RollingUpdate). */
                maxUnavailable?: number | string;
            };
            /** @description Seconds that a pod must be ready before it counts as available. */
            minReadySeconds?: number;
            /** @description Seconds without progress after which a rollout is Degraded. */
            progressDeadlineSeconds?: number;
            /** @description Old replica sets that are kept. */
            revisionHistoryLimit?: number;
            /** @description Seconds that a pod has to shut down. */
            terminationGracePeriodSeconds?: number;
            /** @description A Service of the same name in front of the pods. */
            service?: {
                /**
                 * @description ClusterIP by default.
                 * @enum {string}
                 */
                type?: "ClusterIP" | "NodePort" | "LoadBalancer";
                ports: {
                    /** @description Port name; required if there are several ports. */
                    name?: string;
                    /** @description Port number. */
                    port: number;
                    /** @description The container's port. Default: the same port. */
                    targetPort?: number | string;
                    /**
                     * @description Transport protocol; TCP by default.
                     * @enum {string}
                     */
                    protocol?: "TCP" | "UDP" | "SCTP";
                }[];
            };
            /** @description An Ingress of the same name, for the first port of `service`. */
            ingress?: {
                /** @description Host name. The annotation `windlass.dev/hosts` of the team's namespace must allow it. */
                host: string;
                /** @description Matches this path and all below it; / by default. */
                path?: string;
            };
        };
        /**
         * @description A JSON merge patch (RFC 7396) of the spec: null removes a field, and lists are replaced as a whole. You can repeat identifier and namespace, but not change them.
         * @example {
         *       "image": "nginx:1.28"
         *     }
         * @example {
         *       "replicas": 3,
         *       "env": null
         *     }
         */
        PatchDeploymentRequest: {
            /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
            identifier?: string;
            /** @description Kubernetes namespace. */
            namespace?: string;
            /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
            image?: string | null;
            /** @description Number of pods. */
            replicas?: number | null;
            /** @description Ports that the container listens on. */
            ports?: {
                /** @description Port name, unique within its list. */
                name?: string;
                /** @description Port number. */
                containerPort: number;
                /**
                 * @description Transport protocol; TCP by default.
                 * @enum {string}
                 */
                protocol?: "TCP" | "UDP" | "SCTP";
                /** @description Port number. */
                hostPort?: number;
            }[] | null;
            /** @description Environment variables. */
            env?: {
                name: string;
                /** @description Literal value. */
                value?: string;
                /** @description The value is a key of a Secret. */
                secretKeyRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The value is a key of a ConfigMap. */
                configMapKeyRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Key within the object. */
                    key: string;
                    /** @description Starts the pod even if the object or the key does not exist. */
                    optional?: boolean;
                };
                /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                database?: {
                    /** @description Name of a database that Windlass manages. */
                    name: string;
                    /**
                     * @description The connection detail that the variable gets.
                     * @enum {string}
                     */
                    key: "host" | "port" | "database" | "username" | "password";
                };
            }[] | null;
            /** @description Secrets and ConfigMaps whose keys all become environment variables. */
            envFrom?: {
                /** @description Prefix for the name of each variable. */
                prefix?: string;
                secretRef?: {
                    /** @description Name of the Secret. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
                configMapRef?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    /** @description Starts the pod even if the object does not exist. */
                    optional?: boolean;
                };
            }[] | null;
            resources?: {
                /** @description Reserved resources, such as {"cpu": "100m"}. */
                requests?: {
                    [key: string]: string | null;
                } | null;
                /** @description Maximum resources. */
                limits?: {
                    [key: string]: string | null;
                } | null;
            } | null;
            /** @description Replaces the entry point of the image. */
            command?: string[] | null;
            /** @description Replaces the arguments of the image. */
            args?: string[] | null;
            /** @description Restarts the container when it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            livenessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string | null;
                    /** @description Port, by number or name. */
                    port?: number | string | null;
                    /**
                     * @description HTTP by default.
                     * @enum {string|null}
                     */
                    scheme?: "HTTP" | "HTTPS" | null;
                } | null;
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port?: number | string | null;
                } | null;
                grpc?: {
                    /** @description Port number. */
                    port?: number | null;
                    /** @description Name of the gRPC service to check. */
                    service?: string | null;
                } | null;
                exec?: {
                    /** @description Command to run. */
                    command?: string[] | null;
                } | null;
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number | null;
                /** @description Seconds between checks. */
                periodSeconds?: number | null;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number | null;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number | null;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number | null;
            } | null;
            /** @description Sends no traffic to the pod while it fails. Exactly one of httpGet, tcpSocket, grpc and exec. */
            readinessProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string | null;
                    /** @description Port, by number or name. */
                    port?: number | string | null;
                    /**
                     * @description HTTP by default.
                     * @enum {string|null}
                     */
                    scheme?: "HTTP" | "HTTPS" | null;
                } | null;
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port?: number | string | null;
                } | null;
                grpc?: {
                    /** @description Port number. */
                    port?: number | null;
                    /** @description Name of the gRPC service to check. */
                    service?: string | null;
                } | null;
                exec?: {
                    /** @description Command to run. */
                    command?: string[] | null;
                } | null;
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number | null;
                /** @description Seconds between checks. */
                periodSeconds?: number | null;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number | null;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number | null;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number | null;
            } | null;
            /** @description Delays the other probes until it succeeds. Exactly one of httpGet, tcpSocket, grpc and exec. */
            startupProbe?: {
                httpGet?: {
                    /** @description Path; / by default. */
                    path?: string | null;
                    /** @description Port, by number or name. */
                    port?: number | string | null;
                    /**
                     * @description HTTP by default.
                     * @enum {string|null}
                     */
                    scheme?: "HTTP" | "HTTPS" | null;
                } | null;
                tcpSocket?: {
                    /** @description Port, by number or name. */
                    port?: number | string | null;
                } | null;
                grpc?: {
                    /** @description Port number. */
                    port?: number | null;
                    /** @description Name of the gRPC service to check. */
                    service?: string | null;
                } | null;
                exec?: {
                    /** @description Command to run. */
                    command?: string[] | null;
                } | null;
                /** @description Seconds before the first check. */
                initialDelaySeconds?: number | null;
                /** @description Seconds between checks. */
                periodSeconds?: number | null;
                /** @description Timeout of a check, in seconds. */
                timeoutSeconds?: number | null;
                /** @description Successes in a row until the probe succeeds. */
                successThreshold?: number | null;
                /** @description Failures in a row until the probe fails. */
                failureThreshold?: number | null;
            } | null;
            /** @description Labels of the deployment and its pods. */
            labels?: {
                [key: string]: string | null;
            } | null;
            /** @description Annotations of the deployment and its pods. */
            annotations?: {
                [key: string]: string | null;
            } | null;
            /** @description Volumes and their mounts. */
            volumes?: {
                /** @description Name of the volume. Items with the same name mount the same volume. */
                name: string;
                /** @description Absolute path in the container. */
                mountPath: string;
                /** @description Path within the volume. */
                subPath?: string;
                readOnly?: boolean;
                configMap?: {
                    /** @description Name of the ConfigMap. */
                    name: string;
                    optional?: boolean;
                };
                secret?: {
                    /** @description Name of the Secret. */
                    secretName: string;
                    optional?: boolean;
                };
                emptyDir?: {
                    /**
                     * @description Memory: uses a tmpfs.
                     * @enum {string}
                     */
                    medium?: "Memory";
                    sizeLimit?: string;
                };
            }[] | null;
            /** @description Containers that run to completion, in this order, before the main one starts. */
            initContainers?: {
                /** @description Name of the container, unique within the pod. */
                name: string;
                /** @description Image reference, such as `nginx:1.27` or `ghcr.io/acme/web@sha256:…`. */
                image: string;
                /** @description Environment variables. */
                env?: {
                    name: string;
                    /** @description Literal value. */
                    value?: string;
                    /** @description The value is a key of a Secret. */
                    secretKeyRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The value is a key of a ConfigMap. */
                    configMapKeyRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Key within the object. */
                        key: string;
                        /** @description Starts the pod even if the object or the key does not exist. */
                        optional?: boolean;
                    };
                    /** @description The API fills in value or secretKeyRef from this database, and replaces those that were sent. */
                    database?: {
                        /** @description Name of a database that Windlass manages. */
                        name: string;
                        /**
                         * @description The connection detail that the variable gets.
                         * @enum {string}
                         */
                        key: "host" | "port" | "database" | "username" | "password";
                    };
                }[];
                /** @description Secrets and ConfigMaps whose keys all become environment variables. */
                envFrom?: {
                    /** @description Prefix for the name of each variable. */
                    prefix?: string;
                    secretRef?: {
                        /** @description Name of the Secret. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                    configMapRef?: {
                        /** @description Name of the ConfigMap. */
                        name: string;
                        /** @description Starts the pod even if the object does not exist. */
                        optional?: boolean;
                    };
                }[];
                resources?: {
                    /** @description Reserved resources, such as {"cpu": "100m"}. */
                    requests?: {
                        [key: string]: string;
                    };
                    /** @description Maximum resources. */
                    limits?: {
                        [key: string]: string;
                    };
                };
                /** @description Replaces the entry point of the image. */
                command?: string[];
                /** @description Replaces the arguments of the image. */
                args?: string[];
                volumeMounts?: {
                    /** @description Name of one of the `volumes`. */
                    name: string;
                    /** @description Absolute path in the container. */
                    mountPath: string;
                    /** @description Path within the volume. */
                    subPath?: string;
                    readOnly?: boolean;
                }[];
                /** @description Must meet the configured Pod Security Standard. User, group and seccomp profile default to those of the main container. */
                securityContext?: {
                    privileged?: boolean;
                    allowPrivilegeEscalation?: boolean;
                    runAsNonRoot?: boolean;
                    /** @description User ID. */
                    runAsUser?: number;
                    /** @description Group ID. */
                    runAsGroup?: number;
                    readOnlyRootFilesystem?: boolean;
                    capabilities?: {
                        add?: string[];
                        drop?: string[];
                    };
                    seccompProfile?: {
                        /**
                         * @description Kind of profile.
                         * @enum {string}
                         */
                        type: "RuntimeDefault" | "Unconfined" | "Localhost";
                        /** @description Path of the profile on the node. */
                        localhostProfile?: string;
                    };
                };
            }[] | null;
            /** @description Labels that a node must have to run the pods. */
            nodeSelector?: {
                [key: string]: string | null;
            } | null;
            /** @description Taints of nodes that the pods accept. Never those of the control plane. */
            tolerations?: {
                /** @description Key of the taint. */
                key?: string;
                /**
                 * @description Equal by default. Exists: any value.
                 * @enum {string}
                 */
                operator?: "Equal" | "Exists";
                /** @description Value of the taint. */
                value?: string;
                /**
                 * @description Default: all effects.
                 * @enum {string}
                 */
                effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
                /** @description Seconds until the pod is evicted (NoExecute). Default: never. */
                tolerationSeconds?: number;
            }[] | null;
            /** @description Service account that the pods run as. */
            serviceAccountName?: string | null;
            /** @description Secrets for pulling the image. */
            imagePullSecrets?: string[] | null;
            /** @description Must meet the configured Pod Security Standard. */
            securityContext?: {
                privileged?: boolean | null;
                allowPrivilegeEscalation?: boolean | null;
                runAsNonRoot?: boolean | null;
                /** @description User ID. */
                runAsUser?: number | null;
                /** @description Group ID. */
                runAsGroup?: number | null;
                /** @description Group ID of volumes. */
                fsGroup?: number | null;
                readOnlyRootFilesystem?: boolean | null;
                capabilities?: {
                    add?: string[] | null;
                    drop?: string[] | null;
                } | null;
                seccompProfile?: {
                    /**
                     * @description Kind of profile.
                     * @enum {string|null}
                     */
                    type?: "RuntimeDefault" | "Unconfined" | "Localhost" | null;
                    /** @description Path of the profile on the node. */
                    localhostProfile?: string | null;
                } | null;
            } | null;
            strategy?: {
                /**
                 * @description How pods are replaced.
                 * @enum {string|null}
                 */
                type?: "RollingUpdate" | "Recreate" | null;
                /** @description Extra pods during an update (RollingUpdate). */
                maxSurge?: number | string | null;
                /** @description Pods that may be missing during an update (RollingUpdate). */
                maxUnavailable?: number | string | null;
            } | null;
            /** @description Seconds that a pod must be ready before it counts as available. */
            minReadySeconds?: number | null;
            /** @description Seconds without progress after which a rollout is Degraded. */
            progressDeadlineSeconds?: number | null;
            /** @description Old replica sets that are kept. */
            revisionHistoryLimit?: number | null;
            /** @description Seconds that a pod has to shut down. */
            terminationGracePeriodSeconds?: number | null;
            /** @description A Service of the same name in front of the pods. */
            service?: {
                /**
                 * @description ClusterIP by default.
                 * @enum {string|null}
                 */
                type?: "ClusterIP" | "NodePort" | "LoadBalancer" | null;
                ports?: {
                    /** @description Port name; required if there are several ports. */
                    name?: string;
                    /** @description Port number. */
                    port: number;
                    /** @description The container's port. Default: the same port. */
                    targetPort?: number | string;
                    /**
                     * @description Transport protocol; TCP by default.
                     * @enum {string}
                     */
                    protocol?: "TCP" | "UDP" | "SCTP";
                }[] | null;
            } | null;
            /** @description An Ingress of the same name, for the first port of `service`. */
            ingress?: {
                /** @description Host name. The annotation `windlass.dev/hosts` of the team's namespace must allow it. */
                host?: string | null;
                /** @description Matches this path and all below it; / by default. */
                path?: string | null;
            } | null;
        };
        /**
         * @description A deployment request.
         * @example {
         *       "id": "01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e",
         *       "requestId": "create-web-1",
         *       "userId": "alice",
         *       "identifier": "web",
         *       "namespace": "default",
         *       "team": null,
         *       "type": "CREATE",
         *       "operation": "CREATE",
         *       "status": "CREATED",
         *       "revision": 1,
         *       "spec": {
         *         "image": "nginx:1.27",
         *         "replicas": 1
         *       },
         *       "url": null,
         *       "error": null,
         *       "deadLettered": false,
         *       "attempts": 0,
         *       "createdAt": "2026-01-05T10:00:00.000Z",
         *       "updatedAt": "2026-01-05T10:00:00.000Z",
         *       "completedAt": null
         *     }
         */
        DeploymentRequest: {
            /**
             * Format: uuid
             * @description Generated by the server.
             */
            id: string;
            /** @description The X-Request-ID with which it was created. */
            requestId: string;
            /** @description The user who created it. */
            userId: string;
            /** @description Name of the deployment. */
            identifier: string;
            /** @description Kubernetes namespace. */
            namespace: string;
            /** @description The team that its namespace belongs to; null: none. */
            team: string | null;
            /**
             * @description The type of the newest revision.
             * @enum {string}
             */
            type: "CREATE" | "UPDATE" | "DELETE";
            /**
             * @description The operation of the newest revision.
             * @enum {string}
             */
            operation: "CREATE" | "UPDATE" | "SCALE" | "RESTART" | "PAUSE" | "RESUME" | "ROLLBACK" | "REPLAY" | "DELETE" | "ADOPT" | "UNADOPT";
            /**
             * @description CREATED: accepted. SUCCESS: applied to the cluster. FAILURE: failed, see `error`.
             * @enum {string}
             */
            status: "CREATED" | "SUCCESS" | "FAILURE";
            /** @description Increases by one with every change. */
            revision: number;
            spec: components["schemas"]["DeploymentSpec"];
            /** @description The address of the `ingress` in the spec; null if it has none. */
            url: string | null;
            /** @description Why it failed; null: it did not fail. */
            error: {
                code: string;
                message: string;
            } | null;
            /** @description True if it failed and is in the dead letters. */
            deadLettered: boolean;
            /** @description Attempts to apply the newest revision. */
            attempts: number;
            /**
             * Format: date-time
             * @description When it was created.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When it last changed.
             */
            updatedAt: string;
            /**
             * Format: date-time
             * @description When the newest revision finished; null until then.
             */
            completedAt: string | null;
            /** @description Only with ?wait. */
            waited?: {
                /**
                 * @description The result of the wait.
                 * @enum {string}
                 */
                outcome: "applied" | "failed" | "healthy" | "degraded" | "suspended" | "unverified" | "deleted" | "superseded" | "timeout" | "interrupted";
                /** @description The deployment's health, if known. */
                health?: string;
                /** @description Why it has that health. */
                reason?: string;
                /** @description The reason as text. */
                message?: string;
            };
        };
        DeploymentRequestList: {
            items: components["schemas"]["DeploymentRequest"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /**
         * @description A running Deployment to take over.
         * @example {
         *       "namespace": "shop"
         *     }
         * @example {
         *       "namespace": "shop-staging",
         *       "name": "web",
         *       "from": "helm"
         *     }
         */
        AdoptDeploymentRequest: {
            /** @description Namespace of the Deployment: one of your teams, or any if you are an admin. */
            namespace: string;
            /** @description Name of the Deployment. Default: the identifier. */
            name?: string;
            /** @description The container that the spec describes. Default: the only one, or the one in the annotation kubectl.kubernetes.io/default-container. */
            container?: string;
            /**
             * @description Confirms that this tool no longer manages the Deployment. Required if it has the labels or annotations of such a tool.
             * @enum {string}
             */
            from?: "helm" | "argocd" | "flux";
            /** @description Only for admins: takes the Deployment over from the installation with this ID, whose records are lost. It keeps its owner, Service and Ingress. */
            installation?: string;
        };
        /** @description Objects with the labels of Windlass, but no record. */
        UnknownObjectList: {
            /** @description At most 10,000. */
            items: {
                /**
                 * @description The kind of object.
                 * @enum {string}
                 */
                kind: "deployment" | "database";
                namespace: string;
                /** @description Its name in Kubernetes. */
                name: string;
                /** @description Its name in Windlass. */
                identifier: string;
                /** @description The installation that has created it; null for databases. */
                installation: string | null;
            }[];
        };
        /** @description A deployment, with its state in the cluster. */
        Deployment: {
            /** @description Name, unique among all users. */
            identifier: string;
            namespace: string;
            /** @description The team that its namespace belongs to; null: none. */
            team: string | null;
            /** @description The user who created it. */
            userId: string;
            /** @description The ID of its request. */
            requestId: string;
            /** @description The last applied revision. */
            revision: number;
            /** @description The user who requested this revision; null if it is unknown. */
            changedBy: string | null;
            /**
             * Format: date-time
             * @description When this revision was accepted; null if it is unknown.
             */
            changedAt: string | null;
            image: string;
            /** @description The address of its `ingress`; null if it has none. */
            url: string | null;
            /** @description The requested number of pods. */
            replicas: number;
            readyReplicas: number;
            /** @description Pods that run the newest template. */
            updatedReplicas: number;
            availableReplicas: number;
            paused: boolean;
            /**
             * @description The state of the rollout.
             * @enum {string}
             */
            health: "Healthy" | "Progressing" | "Degraded" | "Suspended" | "Missing" | "Deleting" | "Stopped" | "Unknown";
            /** @description The reason for the health, for programs, such as CrashLoopBackOff. */
            healthReason: string;
            /** @description The reason for the health, as text. */
            healthMessage: string;
            /**
             * Format: date-time
             * @description When the health last changed. A new reason or message does not count.
             */
            healthSince: string;
            /** @description The Deployment's own conditions. */
            conditions: {
                type: string;
                status: string;
                reason: string;
                message: string;
                /**
                 * Format: date-time
                 * @description When it last changed.
                 */
                lastTransitionTime: string | null;
            }[];
            labels: {
                [key: string]: string;
            };
            /** @description Fields that were changed with other tools, such as kubectl. They are kept until you change them through the API. */
            outsideChanges: {
                /** @description The tool, for example `kubectl-edit`. */
                manager: string;
                /**
                 * Format: date-time
                 * @description The time of its last change.
                 */
                at: string | null;
                /** @description The changed fields, for example `spec.replicas`. */
                fields: string[];
            }[];
            /** @description The UID of the object in the cluster. */
            uid: string;
            /** @description The version of the object in the cluster. */
            resourceVersion: string;
            generation: number;
            /** @description Lower than `generation` until Kubernetes has seen the last change. */
            observedGeneration: number;
            /**
             * Format: date-time
             * @description When the object was created in the cluster.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When this data was last updated.
             */
            syncedAt: string;
        };
        DeploymentList: {
            items: components["schemas"]["Deployment"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /** @description One accepted change to a deployment. */
        Revision: {
            revision: number;
            /** @description The ID of its request. */
            requestId: string;
            /**
             * @description The operation.
             * @enum {string}
             */
            operation: "CREATE" | "UPDATE" | "SCALE" | "RESTART" | "PAUSE" | "RESUME" | "ROLLBACK" | "REPLAY" | "DELETE" | "ADOPT" | "UNADOPT";
            /**
             * @description Its result, or OPEN.
             * @enum {string}
             */
            status: "OPEN" | "SUCCESS" | "FAILURE";
            /** @description Such as `image 1.9.2 -> 1.9.3, env DB_URL removed`. */
            summary: string;
            /** @description Compared with the last revision before it that has not failed. */
            changes: {
                /** @description Such as `image` or `env.DB_URL`. */
                field: string;
                /** @description Null if the field is not set. */
                before: string | null;
                /** @description Null if the field is not set. */
                after: string | null;
            }[];
            spec: components["schemas"]["DeploymentSpec"];
            /** @description Whether its image ran with ready pods, and without a crash loop soon after. */
            healthy: boolean;
            error: {
                code: string;
                message: string;
            } | null;
            attempts: number;
            /** @description The user who requested it. */
            createdBy: string;
            /**
             * Format: date-time
             * @description When it was accepted.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When it finished; null until then.
             */
            endedAt: string | null;
        };
        RevisionList: {
            items: components["schemas"]["Revision"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /** @description A pod of a deployment or database. */
        Pod: {
            name: string;
            /** @description The last revision of the deployment that wanted this pod. Null if it is unknown, and for databases. */
            revision: number | null;
            /** @description Pending, Running, Succeeded, Failed or Unknown. */
            phase: string;
            ready: boolean;
            /** @description Restarts of all its containers. */
            restarts: number;
            image: string;
            /** @description The node that it runs on; null until it is scheduled. */
            node: string | null;
            /** @description The IP address; null until it has one. */
            podIp: string | null;
            /** @description Why it does not run, such as CrashLoopBackOff; null if it runs. */
            reason: string | null;
            /** @description The reason as text. */
            message: string | null;
            /** @description If the pod waits for an init container, that one comes first. */
            containers: {
                name: string;
                ready: boolean;
                restarts: number;
                /** @description waiting, running, terminated or unknown. */
                state: string;
                /** @description Why it is in that state. */
                reason: string | null;
                /** @description The reason as text. */
                message: string | null;
                /** @description Exit code of the last run; null: none. */
                exitCode: number | null;
            }[];
            /**
             * Format: date-time
             * @description When it was created.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When its deletion was requested.
             */
            deletedAt: string | null;
        };
        PodList: {
            items: components["schemas"]["Pod"][];
            /** @description Always null, because there is only one page. */
            nextCursor: null;
        };
        /** @description A Kubernetes event of a deployment or its parts. */
        ClusterEvent: {
            /** @description The object that the event belongs to. */
            object: {
                kind: string;
                name: string;
            };
            /** @description Normal or Warning. */
            type: string;
            reason: string;
            message: string;
            /** @description How often it happened. */
            count: number;
            /**
             * Format: date-time
             * @description When it first happened.
             */
            firstSeenAt: string | null;
            /**
             * Format: date-time
             * @description When it last happened.
             */
            lastSeenAt: string | null;
        };
        ClusterEventList: {
            items: components["schemas"]["ClusterEvent"][];
            /** @description Always null, because there is only one page. */
            nextCursor: null;
        };
        /** @description The result of a dry run. Nothing was changed. */
        DryRun: {
            /** @description True if the same request without dryRun would be accepted. */
            valid: boolean;
            problems: {
                /** @description A code as in problem documents, or a reason from the cluster. */
                code: string;
                /** @description The invalid field, if there is one. */
                field: string | null;
                message: string;
            }[];
            /** @description What would change in the spec. */
            changes: {
                /** @description Such as `image` or `env.DB_URL`. */
                field: string;
                /** @description Null if the field is not set. */
                before: string | null;
                /** @description Null if the field is not set. */
                after: string | null;
            }[];
            /** @description The Deployment that would be sent; null for a deletion, an adoption or an unadoption. */
            manifest: {
                [key: string]: unknown;
            } | null;
            /** @description The Service that would be sent; null if the spec has none. */
            service: {
                [key: string]: unknown;
            } | null;
            /** @description The Ingress that would be sent; null if the spec has none. */
            ingress: {
                [key: string]: unknown;
            } | null;
            /** @description What would change in the cluster, sorted by path. */
            diff: {
                /** @description Deployment, Service or Ingress. */
                object: string;
                /** @description For example `spec.replicas`. */
                path: string;
                /** @description Null if the field does not exist. */
                before: unknown;
                /** @description Null if the field does not exist. */
                after: unknown;
            }[];
        };
        /** @description Work that failed after all retries. */
        DeadLetter: {
            id: string;
            /** @description The user who created the deployment, if known. */
            userId: string | null;
            /** @description The team of the deployment; null: none, or not known. */
            team: string | null;
            /** @description The deployment, if known. */
            identifier: string | null;
            /** @description The ID of the request, if known. */
            requestId: string | null;
            /** @description The revision that failed, if known. */
            revision: number | null;
            /** @description Subject of the message. */
            subject: string;
            /** @description Why it failed. */
            reason: string;
            /** @description The number of attempts. */
            attempts: number;
            /** @description The bytes of the message, in base64. */
            payload: string;
            /**
             * Format: date-time
             * @description When it became a dead letter.
             */
            createdAt: string;
            /** @description Whether it can be replayed now. */
            replayable: boolean;
            /** @description The same as text, with the reason, such as `a newer revision exists`. */
            replayMessage: string;
            /** @description The revision that a replay has created. */
            replayedRevision: number | null;
            /**
             * Format: date-time
             * @description When it was dropped.
             */
            droppedAt: string | null;
        };
        DeadLetterList: {
            items: components["schemas"]["DeadLetter"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /** @description The results of a replay, by number of dead letters. */
        ReplayCounts: {
            /** @description Dead letters that were replayed. Their requests are CREATED again. */
            replayed: number;
            /** @description Not replayed, because there is a newer revision. */
            superseded: number;
            /** @description Not replayed, because they were already replayed or dropped. */
            ended: number;
            /** @description Not replayed, because they are no longer allowed. Replay one individually to see why. */
            rejected: number;
            /** @description Not replayed, because they have no request. */
            notReplayable: number;
            /** @description IDs for which the caller has no dead letter. */
            notFound: number;
            /** @description True if there may be more. Call it again for the rest. */
            more: boolean;
        };
        /** @description An entry of the audit trail. Entries are never changed. */
        AuditEntry: {
            id: string;
            /**
             * Format: date-time
             * @description When it happened.
             */
            at: string;
            /** @description The user. */
            userId: string;
            /**
             * @description The role of the user. Viewers are recorded as `user`.
             * @enum {string}
             */
            role: "user" | "admin";
            /** @description The action. */
            action: string;
            /** @description The target of the action. */
            target: string;
            /** @description The namespace of the target; null for refusals and old entries. */
            namespace: string | null;
            /** @description The revision that the action has created. */
            revision: number | null;
            /** @description `accepted`, or the code of the refusal. */
            outcome: string;
            /** @description The address of the client. */
            remoteAddress: string | null;
            /** @description For a force-release: scope, token and reason. */
            detail: string | null;
        };
        AuditList: {
            items: components["schemas"]["AuditEntry"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /**
         * @description A new database. Defaults: the newest version, and one replica with 500m CPU, 1Gi of memory and a volume of 10Gi.
         * @example {
         *       "name": "orders",
         *       "engine": "postgres"
         *     }
         * @example {
         *       "name": "shop",
         *       "engine": "postgres",
         *       "replicas": 3,
         *       "storage": "100Gi",
         *       "deletionProtection": true
         *     }
         */
        CreateDatabase: {
            /** @description Name of the database, unique among all users. */
            name: string;
            /**
             * @description The kind of database.
             * @enum {string}
             */
            engine: "postgres" | "mysql" | "redis";
            /** @description Kubernetes namespace. */
            namespace?: string;
            /** @description Version that the operator offers, such as 17.2. `GET /api/v1/databases/engines` lists them. */
            version?: string;
            /** @description Number of pods, each with a copy of the data. */
            replicas?: number;
            /** @description CPU for each replica, such as 500m. */
            cpu?: string;
            /** @description Memory for each replica, such as 1Gi. */
            memory?: string;
            /** @description Size of each replica's volume; it can only grow, such as 10Gi. */
            storage?: string;
            /** @description Parameters of the engine, such as max_connections. */
            config?: {
                [key: string]: string;
            };
            /** @description Can't be changed later. */
            storageClass?: string;
            /** @description Prevents the deletion of the database. */
            deletionProtection?: boolean;
            /** @description Backup schedule: a cron schedule in UTC, as Kubernetes reads it, such as `0 3 * * *`; null: backups on demand only. */
            backupSchedule?: string | null;
            /** @description Restores a backup: the database that it belongs to, and the name of the backup. */
            restore?: {
                database: string;
                backup: string;
            };
        };
        /**
         * @description Fields by type: scale needs replicas; resize needs cpu, memory or both; grow needs storage; update needs version; reconfigure needs the complete config; schedule-backups needs backupSchedule. The others have no fields.
         * @example {
         *       "type": "scale",
         *       "replicas": 3
         *     }
         * @example {
         *       "type": "grow",
         *       "storage": "20Gi"
         *     }
         * @example {
         *       "type": "restart"
         *     }
         */
        StartOperation: {
            /**
             * @description The kind of operation.
             * @enum {string}
             */
            type: "scale" | "resize" | "grow" | "update" | "restart" | "reconfigure" | "rotate-credentials" | "backup" | "schedule-backups" | "halt" | "resume" | "recreate";
            /** @description Version that the operator offers, such as 17.2. `GET /api/v1/databases/engines` lists them. */
            version?: string;
            /** @description Number of pods, each with a copy of the data. */
            replicas?: number;
            /** @description CPU for each replica, such as 500m. */
            cpu?: string;
            /** @description Memory for each replica, such as 1Gi. */
            memory?: string;
            /** @description Size of each replica's volume; it can only grow, such as 10Gi. */
            storage?: string;
            /** @description Parameters of the engine, such as max_connections. */
            config?: {
                [key: string]: string;
            };
            /** @description Backup schedule: a cron schedule in UTC, as Kubernetes reads it, such as `0 3 * * *`; null: backups on demand only. */
            backupSchedule?: string | null;
        };
        /**
         * @description Changes that take effect immediately. All other changes are operations.
         * @example {
         *       "deletionProtection": false
         *     }
         * @example {
         *       "driftPolicy": {
         *         "replicas": "ignore"
         *       }
         *     }
         */
        ChangeDatabase: {
            deletionProtection?: boolean;
            /** @description By field. Direct edits of fields that are left out are reverted. */
            driftPolicy?: {
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                halted?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                version?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                storage?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                memory?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                cpu?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                replicas?: "fix" | "report" | "ignore";
            };
        };
        /** @description A database: the requested spec, and its state in the cluster. */
        Database: {
            /** Format: uuid */
            id: string;
            name: string;
            namespace: string;
            /** @description The team that its namespace belongs to; null: none. */
            team: string | null;
            /** @description The user who created it. */
            userId: string;
            /**
             * @description The kind of database.
             * @enum {string}
             */
            engine: "postgres" | "mysql" | "redis";
            /** @description The Kubernetes operator that runs it; null: not chosen yet. */
            operator: string | null;
            /** @description Name of its resource in the cluster. */
            resourceName: string;
            spec: {
                /** @description Null until the newest version is known from the cluster. */
                version: string | null;
                replicas: number;
                cpu: string;
                memory: string;
                storage: string;
                /** @description Null: the default of the cluster. */
                storageClass: string | null;
                config: {
                    [key: string]: string;
                };
                halted: boolean;
                /** @description Cron schedule in UTC; null: backups on demand only. */
                backupSchedule: string | null;
                /** @description The backup that it was restored from. */
                restoredFrom: {
                    namespace?: string;
                    repository?: string;
                    name?: string;
                } | null;
            };
            /**
             * @description deleted: its data is kept, and is used if you create the database again. gone: the data is removed too.
             * @enum {string}
             */
            status: "present" | "deleted" | "gone";
            /**
             * @description The state in the cluster. unknown: for example, the cluster is unreachable.
             * @enum {string}
             */
            healthStatus: "healthy" | "degraded" | "unhealthy" | "provisioning" | "halted" | "unknown" | "missing";
            /** @description The reason for the health, for programs. */
            healthReason: string;
            /** @description The reason for the health, as text. */
            healthMessage: string;
            /**
             * Format: date-time
             * @description When the health last changed. A new reason or message does not count.
             */
            healthSince: string;
            /**
             * Format: date-time
             * @description Time of its newest good backup; null if none is known. Updated every five minutes by default.
             */
            lastBackupAt: string | null;
            deletionProtection: boolean;
            /** @description By field. Direct edits of fields that are left out are reverted. */
            driftPolicy: {
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                halted?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                version?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                storage?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                memory?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                cpu?: "fix" | "report" | "ignore";
                /**
                 * @description What happens to a direct edit of this field.
                 * @enum {string}
                 */
                replicas?: "fix" | "report" | "ignore";
            };
            /**
             * Format: date-time
             * @description When it was accepted.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When it was last changed.
             */
            updatedAt: string;
        };
        DatabaseList: {
            items: components["schemas"]["Database"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /** @description A change to a database. */
        DatabaseOperation: {
            /** Format: uuid */
            id: string;
            /** @description Name of the database. */
            database: string;
            /**
             * @description The kind of operation.
             * @enum {string}
             */
            type: "create" | "delete" | "scale" | "resize" | "grow" | "update" | "restart" | "reconfigure" | "rotate-credentials" | "backup" | "schedule-backups" | "halt" | "resume" | "recreate";
            /** @description The changed fields of the database's spec. */
            change: {
                [key: string]: unknown;
            };
            /**
             * @description drift: reverts a direct edit.
             * @enum {string}
             */
            origin: "user" | "drift";
            /**
             * @description Its state: `queued`, `running`, or its result.
             * @enum {string}
             */
            status: "queued" | "running" | "done" | "failed" | "cancelled" | "superseded" | "deadline";
            /**
             * @description The current step.
             * @enum {string}
             */
            step: "queued" | "starting" | "pending" | "progressing" | "ended";
            /** @description The reason for its result, or what it is waiting for. */
            reason: string;
            /** @description True until the operator has started. */
            cancellable: boolean;
            /** @description Name of the request to the operator, such as a PostgresOpsRequest; null: none. */
            requestName: string | null;
            createdBy: string;
            /**
             * Format: date-time
             * @description When it was accepted.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When it started.
             */
            startedAt: string | null;
            /**
             * Format: date-time
             * @description When it times out, with the status `deadline`.
             */
            deadline: string;
            /**
             * Format: date-time
             * @description When it finished.
             */
            endedAt: string | null;
        };
        DatabaseOperationList: {
            items: components["schemas"]["DatabaseOperation"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page. */
            nextCursor: string | null;
        };
        /** @description The database, and the accepted operation. */
        AcceptedOperation: {
            database: components["schemas"]["Database"];
            operation: components["schemas"]["DatabaseOperation"];
        };
        /**
         * @description The desired state of a database. Omitted fields keep their value; a new database gets the defaults.
         * @example {
         *       "engine": "postgres"
         *     }
         * @example {
         *       "engine": "postgres",
         *       "version": "17",
         *       "replicas": 3,
         *       "storage": "20Gi",
         *       "deletionProtection": true
         *     }
         */
        PutDatabase: {
            /**
             * @description The kind of database.
             * @enum {string}
             */
            engine: "postgres" | "mysql" | "redis";
            /** @description Kubernetes namespace. */
            namespace?: string;
            /** @description Version that the operator offers, such as 17.2. `GET /api/v1/databases/engines` lists them. */
            version?: string;
            /** @description Number of pods, each with a copy of the data. */
            replicas?: number;
            /** @description CPU for each replica, such as 500m. */
            cpu?: string;
            /** @description Memory for each replica, such as 1Gi. */
            memory?: string;
            /** @description Size of each replica's volume; it can only grow, such as 10Gi. */
            storage?: string;
            /** @description Parameters of the engine, such as max_connections. */
            config?: {
                [key: string]: string;
            };
            /** @description Can't be changed later. */
            storageClass?: string;
            /** @description Prevents the deletion of the database. */
            deletionProtection?: boolean;
            /** @description Backup schedule: a cron schedule in UTC, as Kubernetes reads it, such as `0 3 * * *`; null: backups on demand only. */
            backupSchedule?: string | null;
            /** @description Restores a backup: the database that it belongs to, and the name of the backup. */
            restore?: {
                database: string;
                backup: string;
            };
        };
        /** @description The database, and its operations in order. */
        DatabaseWithOperations: {
            database: components["schemas"]["Database"];
            /** @description The operations that were already open, then the new ones. When all are `done`, the database matches the request. */
            operations: components["schemas"]["DatabaseOperation"][];
        };
        /** @description The result of a dry run. Nothing was changed. */
        DatabaseDryRun: {
            /** @description True if the same request without dryRun would be accepted. */
            valid: boolean;
            problems: {
                /** @description A code as in problem documents, or a reason from the cluster. */
                code: string;
                /** @description The invalid field, if there is one. */
                field: string | null;
                message: string;
            }[];
            /** @description The operations that would be added, in order. */
            operations: {
                /**
                 * @description The kind of operation.
                 * @enum {string}
                 */
                type: "create" | "delete" | "scale" | "resize" | "grow" | "update" | "restart" | "reconfigure" | "rotate-credentials" | "backup" | "schedule-backups" | "halt" | "resume" | "recreate";
                /** @description The changed fields of the database's spec. */
                change: {
                    [key: string]: unknown;
                };
            }[];
            /** @description The settings that would change. */
            settings: {
                deletionProtection?: boolean;
            };
        };
        /** @description The address of a database. Never contains a password. */
        DatabaseConnection: {
            /** @description Address inside the cluster. */
            host: string;
            port: number;
            /** @description Name of the database in the engine; null if the engine has no named databases. */
            database: string | null;
            /** @description For `secretKeyRef` in the `env` of your deployments. */
            secret: {
                name: string;
                usernameKey: string;
                passwordKey: string;
            };
            /** @description Address outside the cluster; null if its Service has no load balancer. */
            external: {
                host: string;
                port: number;
            } | null;
        };
        /** @description Each read is in the audit trail. */
        DatabaseCredentials: {
            username: string;
            password: string;
        };
        /** @description The existing backups, newest first. */
        BackupList: {
            items: {
                name: string;
                /**
                 * @description Its result, or `running`.
                 * @enum {string}
                 */
                status: "running" | "done" | "failed";
                /** @description For example `2.2 KiB`. */
                size: string | null;
                /**
                 * Format: date-time
                 * @description The time of the data in the backup.
                 */
                createdAt: string;
            }[];
        };
        /** @description The engines and versions that the cluster offers. */
        EngineList: {
            items: {
                /**
                 * @description The kind of database.
                 * @enum {string}
                 */
                engine: "postgres" | "mysql" | "redis";
                operator: string;
                /** @description Versions for new databases, newest last. */
                versions: string[];
            }[];
        };
        /** @description The differences between the resource and the spec; empty: none. */
        DatabaseDrift: {
            items: {
                field: string;
                wanted: unknown;
                found: unknown;
                /**
                 * @description adopt: the database's spec is changed to match the resource.
                 * @enum {string}
                 */
                action: "fix" | "report" | "ignore" | "adopt";
                reason: string;
            }[];
        };
        /** @description A client that holds a lock. */
        LockHolder: {
            /** @description Chosen by the client. Can be empty. */
            clientName: string;
            /** @description The fencing token of this hold. Below 2^53. */
            token: number;
            /** @description For a semaphore: the permits that it holds. */
            permits: number | null;
            /**
             * Format: date-time
             * @description It has held the lock since then, or longer. Null: unknown.
             */
            since: string | null;
            /** @description True if `since` is at most 2 min too late. */
            sinceIsExact: boolean;
            /** @description Such as `4 h 12 min`, `at least 4 h` or `less than 1 min`. */
            heldFor: string | null;
            /** @description Such as `billing-7 #8841, 4 h 12 min`. */
            summary: string;
        };
        /** @description A held lock, with its queue. */
        Lock: {
            key: string;
            /**
             * @description How it is held.
             * @enum {string}
             */
            mode: "exclusive" | "shared" | "semaphore";
            /** @description Such as `billing-7 #8841, 4 h 12 min`, `shared by 3` or `5 of 5 permits`. */
            summary: string;
            /** @description For a semaphore: all its permits. */
            permitsMax: number | null;
            holderCount: number;
            /** @description The 100 oldest holds. */
            holders: components["schemas"]["LockHolder"][];
            waiterCount: number;
            /** @description The first 10 of the queue. */
            waiters: {
                /** @description Chosen by the client. Can be empty. */
                clientName: string;
                /**
                 * @description How it wants to hold the lock.
                 * @enum {string}
                 */
                mode: "exclusive" | "shared" | "semaphore";
                /** @description For a semaphore: the permits that it asks for. */
                permits: number | null;
            }[];
        };
        LockList: {
            /** @description Sorted by key. */
            items: components["schemas"]["Lock"][];
            /** @description To get the next page, send this as `cursor`, with the same filters. Null on the last page; earlier pages can be short or empty. */
            nextCursor: string | null;
            /**
             * Format: date-time
             * @description When the lock manager answered. Answers are reused for 2 s.
             */
            readAt: string;
        };
        /** @description A node of the lock manager. */
        LockNode: {
            /** @description Such as `lockmgr-0`; for GLOBAL, `us-east/lockmgr-0`. */
            name: string;
            /**
             * @description behind: it lacks 1,000 entries or more. lost: it does not answer the leader, or without a leader, the API. waiting: it answers, but there is no leader. unknown: it is in another region, and no leader has told about it.
             * @enum {string}
             */
            state: "leading" | "following" | "behind" | "waiting" | "lost" | "unknown";
            /** @description False while a new node gets the data. */
            isVoter: boolean;
            /** @description Up to which entry it has the log, which does not start at 0. Null: unknown. */
            logIndex: number | null;
            /** @description Committed entries that it lacks; null: unknown. */
            entriesBehind: number | null;
            /** @description Such as `leads` or `4,211 entries behind`. */
            summary: string;
        };
        /** @description A region that takes part in GLOBAL locks. */
        LockRegion: {
            name: string;
            /**
             * @description unknown: only a leader knows, and there is none.
             * @enum {string}
             */
            state: "available" | "lost" | "unknown";
            /** @description Such as `no answer: no other region may fail`. */
            summary: string;
        };
        /** @description The nodes that keep the locks of one scope. */
        LockCluster: {
            /**
             * @description REGIONAL: the locks of this region. GLOBAL: those of all regions.
             * @enum {string}
             */
            scope: "REGIONAL" | "GLOBAL";
            /** @description The region of the nodes that the API asks. */
            region: string;
            /**
             * @description Only `working` grants locks. stopped: there are two groups for GLOBAL locks. off: there are no GLOBAL locks, because there are no other regions.
             * @enum {string}
             */
            state: "working" | "no-leader" | "stopped" | "off";
            /** @description Such as `3 of 3 answer, 1 may fail`; for GLOBAL, `any region may fail`. */
            summary: string;
            /** @description The name of the node that leads. */
            leader: string | null;
            /** @description How many more nodes may fail; for GLOBAL, regions. */
            mayFail: number;
            /** @description The newest entry that is known to be committed. */
            commitIndex: number;
            /** @description Held locks. */
            lockCount: number;
            /** @description Requests in all queues. */
            waiterCount: number;
            /** @description The leader, then by name. */
            nodes: components["schemas"]["LockNode"][];
            /** @description Only for GLOBAL. */
            regions: components["schemas"]["LockRegion"][];
            problems: components["schemas"]["Diagnosis"][];
            /**
             * Format: date-time
             * @description When the lock manager answered. Answers are reused for 2 s.
             */
            readAt: string;
        };
        /**
         * @example {
         *       "scope": "REGIONAL",
         *       "key": "invoice-42",
         *       "token": 8841,
         *       "reason": "billing-7 hangs"
         *     }
         */
        ForceRelease: {
            /**
             * @description REGIONAL: the locks of this region. GLOBAL: those of all regions.
             * @enum {string}
             */
            scope: "REGIONAL" | "GLOBAL";
            /** @description The key of the lock. */
            key: string;
            /** @description The token of the hold to end. */
            token: number;
            /** @description Why. It is written to the audit trail, and to the lock manager's log. */
            reason: string;
        };
        ForceReleased: {
            /** @description Such as `Released invoice-42 #8841.` */
            summary: string;
        };
        /** @description Something that the reader can do next. */
        NextStep: {
            /**
             * @description What to do with the thing that the diagnosis is about. Skip actions that you do not know.
             * @enum {string}
             */
            action: "logs" | "events" | "compare" | "rollback" | "restart" | "resume" | "recreate" | "retry" | "backups" | "backup" | "dead-letters" | "replay" | "drop" | "delete" | "lock" | "locks" | "streams" | "runbook";
            /** @description The step in a few words, such as `roll back to 40`. */
            label: string;
            /** @description For `compare` and `rollback`. A rollback without it only restores the pods. */
            revision?: number;
            /** @description For `logs`: of the run that crashed. */
            previous?: boolean;
            /** @description The operation or dead letter. */
            id?: string;
            /** @description For `runbook`: its path on this server. */
            path?: string;
        };
        /** @description The state of one thing, its cause, and what to do next. */
        Diagnosis: {
            /**
             * @description What it is about.
             * @enum {string}
             */
            kind: "deployment" | "database" | "dead-letters" | "locks" | "stream" | "windlass";
            /** @description Such as `checkout`. For a stream, the application. */
            name: string;
            /** @description For deployments and databases. */
            namespace: string | null;
            /** @description For those too: the creator. */
            userId?: string;
            /** @description For those too: the team; null in a shared namespace. */
            team?: string | null;
            /**
             * @description For locks.
             * @enum {string}
             */
            scope?: "REGIONAL" | "GLOBAL";
            /**
             * @description critical: something does not work now. warning: it will get worse if nobody acts. none: no problem.
             * @enum {string}
             */
            severity: "critical" | "warning" | "none";
            /** @description For programs, such as `degraded` or `backups-missing`. */
            state: string;
            /**
             * Format: date-time
             * @description When this state began; null: unknown.
             */
            since: string | null;
            /** @description Follows the name, such as `degraded for 14 min: container app keeps crashing`. */
            summary: string;
            /** @description What led to it, one line each. */
            causes: string[];
            /** @description Such as `3 pods of revision 40 serve`. */
            stillWorks: string | null;
            /** @description In the order in which to try them. */
            next: components["schemas"]["NextStep"][];
        };
        /** @description The workers that read one stream together. */
        StreamApplication: {
            name: string;
            /** @description The Kinesis stream that it reads. */
            stream: string;
            /** @description Such as `30 shards, 3 workers, at most 10 each`. */
            summary: string;
            diagnosis: components["schemas"]["Diagnosis"];
            /** @description Shards that can be read now; null: no worker knows yet. */
            shardCount: number | null;
            /** @description Workers that send messages. */
            workerCount: number;
            /** @description The maximum that the workers have agreed on. */
            shardsPerWorkerMax: number | null;
            /** @description How long the stream keeps its records; null: unknown. */
            retentionSeconds: number | null;
            /** @description Sorted by name. */
            workers: {
                name: string;
                /**
                 * @description unable: it runs, but can't read. failed: it ended with an error. silent: no message for 12 s.
                 * @enum {string}
                 */
                state: "starting" | "running" | "unable" | "stopped" | "failed" | "silent";
                /** @description Such as `silent for 12 s: its 10 shards are taken over`. */
                summary: string;
                /**
                 * Format: date-time
                 * @description When its last message arrived.
                 */
                heardAt: string;
                /** @description Sorted by ID. Each shard has only one worker. */
                shards: {
                    /** @description Such as `shardId-000000000017`. */
                    id: string;
                    /** @description Such as `shard 17`. */
                    name: string;
                    /** @description How far it is behind. It keeps growing if the shard is stuck. */
                    lagSeconds: number;
                    /** @description The same, 5 minutes ago; null: it has moved since then. */
                    lagBeforeSeconds: number | null;
                    /**
                     * @description seconds: up to 1 minute. minutes: up to 30. long: more.
                     * @enum {string}
                     */
                    lag: "seconds" | "minutes" | "long";
                }[];
            }[];
            /** @description Workers that have leases, but that the API hasn't heard of, such as KCL's. */
            otherWorkers: string[];
            /** @description Shards that nobody reads, sorted by ID. */
            unread: {
                /** @description Such as `shardId-000000000017`. */
                id: string;
                /** @description Such as `shard 17`. */
                name: string;
                /**
                 * Format: date-time
                 * @description At least since then.
                 */
                since: string;
            }[];
            /** @description Shards that are more than a minute behind. */
            behindCount: number;
            /** @description The worst 20 of them, the worst first. */
            behind: {
                /** @description Such as `shardId-000000000017`. */
                id: string;
                /** @description Such as `shard 17`. */
                name: string;
                /** @description How far it is behind. It keeps growing if the shard is stuck. */
                lagSeconds: number;
                /** @description The same, 5 minutes ago; null: it has moved since then. */
                lagBeforeSeconds: number | null;
                worker: string;
                /** @description Until records expire, if no more are read; null: the retention is unknown. */
                lostInSeconds: number | null;
                /** @description Why the last attempt to read or store it failed. */
                error: string | null;
                /** @description Such as `shard 17 is 41 min behind and growing; records will be lost in 23 h`. */
                summary: string;
            }[];
            /** @description The last 20, newest first. */
            moves: {
                /** @description Such as `shardId-000000000017`. */
                id: string;
                /** @description Such as `shard 17`. */
                name: string;
                /**
                 * Format: date-time
                 * @description When it moved.
                 */
                at: string;
                /** @description Null: it had no owner. */
                from: string | null;
                /** @description Null: it was released or lost. */
                to: string | null;
                /** @description Such as `balance`, `expired` or `not renewed in time`. */
                reason: string;
            }[];
        };
        /** @description What the lease consumers of this region report. */
        Streams: {
            /**
             * @description starting: the API has only listened for some seconds, so workers can be missing. stale: it has no connection to NATS.
             * @enum {string}
             */
            state: "current" | "starting" | "stale";
            /** @description Such as `30 shards on 3 workers, 1 behind`. */
            summary: string;
            /**
             * Format: date-time
             * @description The time that all this describes; null: NATS was never reached.
             */
            asOf: string | null;
            /** @description Sorted by name. */
            applications: components["schemas"]["StreamApplication"][];
        };
        /** @description The caller, as the API sees it. */
        Me: {
            /** @description Your user ID, as `windlass.dev/users` must name it. */
            userId: string;
            /**
             * @description Your role.
             * @enum {string}
             */
            role: "user" | "viewer" | "admin";
            /** @description Your groups, as `windlass.dev/groups` must name them. */
            groups: string[];
            /** @description You are in too many groups, so some or all are missing, and give no access. */
            groupsOmitted: boolean;
            /** @description The teams in which you are a member. */
            teams: string[];
            /** @description Where you can create deployments and databases. */
            namespaces: {
                /** @description For shared namespaces, `*` is a wildcard. */
                name: string;
                /** @description Null: a shared namespace, in which you only see your own. */
                team: string | null;
                /** @description Host names that `ingress` can use. */
                hosts: string[];
            }[];
            /** @description The jobs that are connected to this API. Streams are, once a consumer has reported. */
            jobs: ("deployments" | "databases" | "locks" | "streams")[];
            /** @description Used if a request names no namespace. */
            defaultNamespace: string;
        };
        /** @description What is wrong in this region, as far as the caller may see it. */
        Overview: {
            /**
             * Format: date-time
             * @description When this was written. Ages in the sentences count from here.
             */
            at: string;
            /** @description Such as `3 things need somebody`. */
            summary: string;
            /** @description Also those that are left out of `problems`. */
            problemCount: number;
            /** @description Worst first; at most 50. */
            problems: components["schemas"]["Diagnosis"][];
            /** @description Only viewers and admins get locks and streams. */
            parts: {
                /**
                 * @description A job, or Windlass itself.
                 * @enum {string}
                 */
                name: "deployments" | "databases" | "locks" | "streams" | "windlass";
                /** @description Such as `1,204 in total, 1 degraded, 3 rolling`. */
                summary: string;
                /** @description The numbers of the summary. */
                counts: {
                    [key: string]: number;
                };
                /**
                 * @description outdated: this is the last that is known. unavailable: nothing is known. not-connected: this region does not use the job.
                 * @enum {string}
                 */
                state: "current" | "outdated" | "unavailable" | "not-connected";
                /**
                 * Format: date-time
                 * @description When the data was read; null if there is none.
                 */
                readAt: string | null;
                /** @description For outdated data, such as `40 s old`. */
                note: string | null;
            }[];
            /** @description Of the last hour, newest first; at most 20, and 3 of each thing. */
            changes: {
                items: {
                    /**
                     * @description What was changed.
                     * @enum {string}
                     */
                    kind: "deployment" | "database";
                    name: string;
                    /**
                     * Format: date-time
                     * @description When the change was accepted.
                     */
                    at: string;
                    /** @description Who asked for it. `windlass`: a repair. */
                    userId: string;
                    /** @description Such as `revision 41: image 1.9.2 -> 1.9.3`. */
                    summary: string;
                }[];
                /**
                 * @description outdated: this is the last that is known. unavailable: nothing is known. not-connected: this region does not use the job.
                 * @enum {string}
                 */
                state: "current" | "outdated" | "unavailable" | "not-connected";
                /**
                 * Format: date-time
                 * @description When the data was read; null if there is none.
                 */
                readAt: string | null;
                /** @description For outdated data, such as `40 s old`. */
                note: string | null;
            };
        };
        /** @description All things with one name. */
        DiagnosisList: {
            /** @description Worst first. */
            items: components["schemas"]["Diagnosis"][];
            /** @description Says so if a part could not be asked. */
            note: string | null;
        };
    };
    responses: {
        /** @description malformed-request: The request is malformed. */
        "malformed-request": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description forbidden: Not allowed. */
        forbidden: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description method-not-allowed: The method is not allowed. */
        "method-not-allowed": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description request-timeout: The request took too long to arrive. */
        "request-timeout": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description body-too-large: The body is too large. */
        "body-too-large": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description uri-too-long: The URL is too long. */
        "uri-too-long": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description unsupported-media-type: The media type is not supported. */
        "unsupported-media-type": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description expectation-failed: The expectation is not supported. */
        "expectation-failed": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description headers-too-large: The headers are too large. */
        "headers-too-large": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description internal: Internal error. */
        internal: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description deadline: Timed out. */
        deadline: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
    };
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    ping: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The server responds. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": {
                        /** @enum {string} */
                        status: "ok";
                        /** Format: date-time */
                        time: string;
                    };
                };
            };
            400: components["responses"]["malformed-request"];
            403: components["responses"]["forbidden"];
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            504: components["responses"]["deadline"];
        };
    };
    createDeploymentRequest: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CreateDeploymentRequest"];
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description identifier-taken: The identifier is taken. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDeployment: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that you already have. If nothing has changed, the response is 304. */
                "If-None-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The deployment. */
            200: {
                headers: {
                    /** @description Version of the returned resource. */
                    ETag?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Deployment"];
                };
            };
            /** @description Not changed since the version in If-None-Match. */
            304: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    putDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
                /** @description `*`: only creates. If the resource exists, the response is 412. */
                "If-None-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PutDeploymentRequest"];
            };
        };
        responses: {
            /** @description Nothing to change, or a retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A creation or update was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description identifier-taken: The identifier is taken. deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    deleteDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDeploymentRequests: {
        parameters: {
            query?: {
                /** @description Only requests with this status. */
                status?: "CREATED" | "SUCCESS" | "FAILURE";
                /** @description Only requests of this type. */
                type?: "CREATE" | "UPDATE" | "DELETE";
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                identifier?: string;
                /** @description Kubernetes namespace. */
                namespace?: string;
                /** @description Only resources in the namespaces of this team. */
                team?: string;
                /** @description Only resources that this user has created. Only admins, viewers and members of teams can select other users. */
                user?: string;
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of requests. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequestList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDeploymentRequest: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description With wait: the revision that your change has returned. Default: the newest one. */
                revision?: number;
            };
            header?: {
                /** @description ETag that you already have. If nothing has changed, the response is 304. */
                "If-None-Match"?: string;
            };
            path: {
                /** @description The ID of a request, or the X-Request-ID that you sent. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The request. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description Not changed since the version in If-None-Match. */
            304: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    deleteDeploymentRequest: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description The ID of a request, or the X-Request-ID that you sent. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    updateDeploymentRequest: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description The ID of a request, or the X-Request-ID that you sent. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PatchDeploymentRequest"];
                "application/merge-patch+json": components["schemas"]["PatchDeploymentRequest"];
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDeployments: {
        parameters: {
            query?: {
                /** @description Kubernetes namespace. */
                namespace?: string;
                /** @description Only resources with this health. Repeat the parameter for several values. */
                health?: ("Healthy" | "Progressing" | "Degraded" | "Suspended" | "Missing" | "Deleting" | "Stopped" | "Unknown")[];
                /** @description Only names that contain this text, in any case. */
                search?: string;
                /** @description Only resources in the namespaces of this team. */
                team?: string;
                /** @description Only resources that this user has created. Only admins, viewers and members of teams can select other users. */
                user?: string;
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of deployments. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDeploymentRevisions: {
        parameters: {
            query?: {
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of revisions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RevisionList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDeploymentPods: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The pods. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PodList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDeploymentLogs: {
        parameters: {
            query?: {
                /** @description Name of the pod. Default: the one that is in trouble, or else the newest. */
                pod?: string;
                /** @description Reads up to 10 pods, those in trouble first. Each line begins with its pod and a space. */
                allPods?: boolean;
                /** @description Name of the container. Default: the one that is in trouble, or else the main one. */
                container?: string;
                /** @description Number of lines from the end, for each pod. */
                tailLines?: number;
                /** @description Only lines from the last seconds. */
                sinceSeconds?: number;
                /** @description Returns the log of the container before its last restart. */
                previous?: boolean;
                /** @description Adds the time to each line. */
                timestamps?: boolean;
                /** @description Also sends new lines, for at most an hour, as server-sent events. */
                follow?: boolean;
            };
            header?: never;
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The log. */
            200: {
                headers: {
                    /** @description The pods that were read, separated by commas. */
                    "X-Pod"?: string;
                    /** @description The container that was read in each of them. */
                    "X-Container"?: string;
                    /** @description The number of all pods, also those that were not read. */
                    "X-Pod-Count"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                    "text/event-stream": {
                        /** @description `warning` or `end`. A line of the log has no name. */
                        event?: string;
                        /** @description A line of the log, or JSON for a named event. */
                        data?: string;
                        /** @description The position after this event. */
                        id?: string;
                        /** @description Milliseconds to wait before reconnecting. */
                        retry?: number;
                    };
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDeploymentEvents: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The events. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterEventList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    scaleDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                /**
                 * @example {
                 *       "replicas": 3
                 *     }
                 */
                "application/json": {
                    /** @description Number of pods. */
                    replicas: number;
                };
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    restartDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    pauseDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    resumeDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    rollbackDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "revision": 3
                 *     }
                 */
                "application/json": {
                    /** @description The revision to restore. */
                    revision?: number;
                } | null;
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    adoptDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AdoptDeploymentRequest"];
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. identifier-taken: The identifier is taken. deletion-in-progress: The resource is deleted or being deleted. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    unadoptDeployment: {
        parameters: {
            query?: {
                /** @description Delays the response. applied: until the request has finished. rollout: until the rollout is Healthy, Degraded, Suspended or Stopped, or the deployment is gone. */
                wait?: "applied" | "rollout";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: checks everything, including a dry run in the cluster, but changes nothing. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description A retry: the existing request. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"] | components["schemas"]["DryRun"];
                };
            };
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description deletion-in-progress: The resource is deleted or being deleted. queue-full: Too many changes are waiting. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description body-too-large: The body is too large. */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listUnknownObjects: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The objects. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UnknownObjectList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    streamEvents: {
        parameters: {
            query?: {
                /** @description Only events of this request. */
                request?: string;
                /** @description Name of the deployment, unique among all users, and of the Deployment in Kubernetes. */
                deployment?: string;
                /** @description Name of the database, unique among all users. */
                database?: string;
                /** @description Same as Last-Event-ID, for clients that can't set headers. */
                lastEventId?: string;
            };
            header?: {
                /** @description ID of the last event that you received. The stream starts with the events after it. */
                "Last-Event-ID"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The events. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": {
                        /** @description `ready`, `gap`, or the type of a change, such as `deployment.changed`. */
                        event?: string;
                        /** @description JSON. For a change: `type`, `identifier`, `requestId`, `at` and `data`. */
                        data?: string;
                        /** @description The position after this event. */
                        id?: string;
                        /** @description Milliseconds to wait before reconnecting. */
                        retry?: number;
                    };
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description deadline: Timed out. */
            504: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    listDeadLetters: {
        parameters: {
            query?: {
                /** @description Only those that can be replayed, or only the others. */
                replayable?: boolean;
                /** @description Only reasons that contain this text, in any case. */
                reason?: string;
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of dead letters. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeadLetterList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDeadLetter: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description ID of the dead letter. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The dead letter. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeadLetter"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    dropDeadLetter: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description ID of the dead letter. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Dropped. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    replayDeadLetter: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description ID of the dead letter. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description A new revision was accepted. */
            202: {
                headers: {
                    /** @description Version of the request, for If-Match and If-None-Match. */
                    ETag?: string;
                    /** @description The ID for safe retries of this request. */
                    "X-Request-ID"?: string;
                    /** @description The URL of the request, relative to the URL that was called. */
                    Location?: string;
                    /** @description Seconds to wait before you check again. */
                    "Retry-After"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeploymentRequest"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    replayDeadLetters: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                /**
                 * @example {
                 *       "limit": 100
                 *     }
                 */
                "application/json": {
                    /** @description Only these dead letters. Not together with `limit`. */
                    ids?: string[];
                    /** @description Maximum number of dead letters. Default: 100. */
                    limit?: number;
                } | null;
            };
        };
        responses: {
            /** @description The results. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ReplayCounts"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            /** @description unsupported-media-type: The media type is not supported. */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listAudit: {
        parameters: {
            query?: {
                /** @description Only what this user did. Only admins, viewers and members of teams can select other users. */
                user?: string;
                /** @description Only entries with this target, such as the name of a deployment. */
                target?: string;
                /** @description Only entries from this time on, such as 2026-01-05T10:00:00Z. */
                since?: string;
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of the audit trail. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDatabases: {
        parameters: {
            query?: {
                /** @description Kubernetes namespace. */
                namespace?: string;
                /** @description Only databases of this engine. */
                engine?: "postgres" | "mysql" | "redis";
                /** @description Only resources with this health. Repeat the parameter for several values. */
                health?: ("healthy" | "degraded" | "unhealthy" | "provisioning" | "halted" | "unknown" | "missing")[];
                /** @description Only names that contain this text, in any case. */
                search?: string;
                /** @description Only resources in the namespaces of this team. */
                team?: string;
                /** @description Only resources that this user has created. Only admins, viewers and members of teams can select other users. */
                user?: string;
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of databases. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    createDatabase: {
        parameters: {
            query?: {
                /** @description ended: wait until the operation has finished. */
                wait?: "ended";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CreateDatabase"];
            };
        };
        responses: {
            /** @description A retry: nothing new was created. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description identifier-taken: The identifier is taken. conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDatabase: {
        parameters: {
            query?: never;
            header?: {
                /** @description ETag that you already have. If nothing has changed, the response is 304. */
                "If-None-Match"?: string;
            };
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The database. */
            200: {
                headers: {
                    /** @description Version of the returned resource. */
                    ETag?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Database"];
                };
            };
            /** @description Not changed since the version in If-None-Match. */
            304: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    putDatabase: {
        parameters: {
            query?: {
                /** @description ended: wait until all listed operations have finished. */
                wait?: "ended";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description server: lists the changes, but accepts none. */
                dryRun?: "server";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
                /** @description `*`: only creates. If the resource exists, the response is 412. */
                "If-None-Match"?: string;
            };
            path: {
                /** @description Name of the database, unique among all users. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PutDatabase"];
            };
        };
        responses: {
            /** @description No difference, or a retry. With dryRun: what would happen. */
            200: {
                headers: {
                    /** @description Version of the returned resource. */
                    ETag?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseWithOperations"] | components["schemas"]["DatabaseDryRun"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    /** @description Version of the returned resource. */
                    ETag?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseWithOperations"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description identifier-taken: The identifier is taken. deletion-in-progress: The resource is deleted or being deleted. conflict: Not possible in the current state. queue-full: Too many changes are waiting. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. policy-violation: Not allowed by the policy. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    deleteDatabase: {
        parameters: {
            query?: {
                /** @description ended: wait until the operation has finished. */
                wait?: "ended";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
                /** @description keep (default): keeps the volumes, the credentials and the name. delete: removes them permanently. */
                data?: "keep" | "delete";
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A retry: nothing new was started. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. queue-full: Too many changes are waiting. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    changeDatabase: {
        parameters: {
            query?: never;
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ChangeDatabase"];
            };
        };
        responses: {
            /** @description The database. */
            200: {
                headers: {
                    /** @description Version of the returned resource. */
                    ETag?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Database"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listEngines: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The engines and versions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EngineList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDatabaseOperations: {
        parameters: {
            query?: {
                /** @description Only operations of this type. */
                type?: "create" | "delete" | "scale" | "resize" | "grow" | "update" | "restart" | "reconfigure" | "rotate-credentials" | "backup" | "schedule-backups" | "halt" | "resume" | "recreate";
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of operations. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseOperationList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. cursor-filter-mismatch: The cursor belongs to other filters. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    startDatabaseOperation: {
        parameters: {
            query?: {
                /** @description ended: wait until the operation has finished. */
                wait?: "ended";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["StartOperation"];
            };
        };
        responses: {
            /** @description A retry: nothing new was started. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. queue-full: Too many changes are waiting. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getOperation: {
        parameters: {
            query?: {
                /** @description ended: wait until the operation has finished. */
                wait?: "ended";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
            };
            header?: never;
            path: {
                /** @description ID of the operation. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The operation. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseOperation"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    cancelOperation: {
        parameters: {
            query?: never;
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description ID of the operation. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description The operation will be `cancelled`, unless the operator starts it first. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseOperation"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    retryOperation: {
        parameters: {
            query?: {
                /** @description ended: wait until the operation has finished. */
                wait?: "ended";
                /** @description Maximum time to wait. The request continues after that. */
                timeoutSeconds?: number;
            };
            header?: {
                /** @description ID for safe retries: the same ID makes the change only once. Default: generated by the server. */
                "X-Request-ID"?: string;
                /** @description The same as X-Request-ID. */
                "Idempotency-Key"?: string;
                /** @description ETag that you have read. If the resource has changed since, the response is 412. */
                "If-Match"?: string;
            };
            path: {
                /** @description ID of the operation. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": Record<string, never> | null;
            };
        };
        responses: {
            /** @description A retry: nothing new was started. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description Accepted. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AcceptedOperation"];
                };
            };
            /** @description validation-failed: The request is not valid. malformed-body: The body could not be read. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description quota-exceeded: Quota exceeded. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. queue-full: Too many changes are waiting. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description version-mismatch: The resource has changed. */
            412: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description idempotency-payload-mismatch: The request ID was used with another payload. */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDatabaseConnection: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The address. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseConnection"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDatabaseCredentials: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The credentials. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseCredentials"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDatabasePods: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The pods. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PodList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDatabaseEvents: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The events. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterEventList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDatabaseLogs: {
        parameters: {
            query?: {
                /** @description Name of the pod. Default: the one that is in trouble, or else the newest. */
                pod?: string;
                /** @description Reads up to 10 pods, those in trouble first. Each line begins with its pod and a space. */
                allPods?: boolean;
                /** @description Name of the container. Default: the one that is in trouble, or else the main one. */
                container?: string;
                /** @description Number of lines from the end, for each pod. */
                tailLines?: number;
                /** @description Only lines from the last seconds. */
                sinceSeconds?: number;
                /** @description Returns the log of the container before its last restart. */
                previous?: boolean;
                /** @description Adds the time to each line. */
                timestamps?: boolean;
                /** @description Also sends new lines, for at most an hour, as server-sent events. */
                follow?: boolean;
            };
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The log. */
            200: {
                headers: {
                    /** @description The pods that were read, separated by commas. */
                    "X-Pod"?: string;
                    /** @description The container that was read in each of them. */
                    "X-Container"?: string;
                    /** @description The number of all pods, also those that were not read. */
                    "X-Pod-Count"?: string;
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                    "text/event-stream": {
                        /** @description `warning` or `end`. A line of the log has no name. */
                        event?: string;
                        /** @description A line of the log, or JSON for a named event. */
                        data?: string;
                        /** @description The position after this event. */
                        id?: string;
                        /** @description Milliseconds to wait before reconnecting. */
                        retry?: number;
                    };
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listDatabaseBackups: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The backups. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BackupList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getDatabaseDrift: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Name or ID of the database. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The differences. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DatabaseDrift"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    listLocks: {
        parameters: {
            query?: {
                /** @description REGIONAL: the locks of this region. GLOBAL: those of all regions. */
                scope?: "REGIONAL" | "GLOBAL";
                /** @description Only keys that begin with this. */
                prefix?: string;
                /** @description true: only locks with a queue. */
                waited?: boolean;
                /** @description Items per page. */
                limit?: number;
                /** @description `nextCursor` of the previous page. Send the same filters. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of locks. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LockList"];
                };
            };
            /** @description validation-failed: The request is not valid. invalid-cursor: The cursor is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getLockCluster: {
        parameters: {
            query?: {
                /** @description REGIONAL: the locks of this region. GLOBAL: those of all regions. */
                scope?: "REGIONAL" | "GLOBAL";
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The nodes and regions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LockCluster"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    forceReleaseLock: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ForceRelease"];
            };
        };
        responses: {
            /** @description The hold has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ForceReleased"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            /** @description conflict: Not possible in the current state. */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description deadline: Timed out. */
            504: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    getStreams: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What the consumers have reported. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Streams"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description forbidden: Not allowed. */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getMe: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The caller. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Me"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    getOverview: {
        parameters: {
            query?: never;
            header?: {
                /** @description With `wait=6`, each part has 6 seconds to respond. At most 10. */
                Prefer?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The overview. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Overview"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
    explain: {
        parameters: {
            query?: never;
            header?: {
                /** @description With `wait=6`, each part has 6 seconds to respond. At most 10. */
                Prefer?: string;
            };
            path: {
                /** @description The name, or the key of a lock. */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All things with this name. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DiagnosisList"];
                };
            };
            /** @description validation-failed: The request is not valid. */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description unauthenticated: No valid user. */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            403: components["responses"]["forbidden"];
            /** @description not-found: Not found. */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            405: components["responses"]["method-not-allowed"];
            408: components["responses"]["request-timeout"];
            413: components["responses"]["body-too-large"];
            414: components["responses"]["uri-too-long"];
            415: components["responses"]["unsupported-media-type"];
            417: components["responses"]["expectation-failed"];
            /** @description rate-limited: Too many requests. */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            431: components["responses"]["headers-too-large"];
            500: components["responses"]["internal"];
            /** @description unavailable: Temporarily unavailable. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            504: components["responses"]["deadline"];
        };
    };
}
