# Made of targets/operator/definitions.ts: npx vitest run targets/operator/definitions --update
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: databaseclusters.databases.faultline.dev
spec:
  group: databases.faultline.dev
  scope: Namespaced
  names:
    kind: DatabaseCluster
    plural: databaseclusters
    shortNames:
      - db
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          properties:
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                founders:
                  type: array
                  items:
                    type: string
                members:
                  type: array
                  items:
                    type: string
                leaving:
                  type: array
                  items:
                    type: string
                conditions:
                  type: array
                  items:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
            metadata:
              type: object
              properties:
                name:
                  type: string
                  pattern: ^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$
            spec:
              type: object
              required:
                - size
                - version
              properties:
                size:
                  type: integer
                  description: Members. An even number survives no more failures than the one
                    below it.
                  minimum: 1
                  maximum: 7
                version:
                  type: string
                  description: The tag of the image. Its first number cannot go down.
                  pattern: ^\d+(\.\d+)*(-[a-z0-9]+)?$
                storage:
                  type: string
                  description: The size of volumes that are made from now on.
                  pattern: ^\d+[MGT]i$
                  default: 1Gi
                secretRevision:
                  type: integer
                  description: Change it, and the members get a new secret without a pause.
                  minimum: 1
                  default: 1
                replaceAfterSeconds:
                  type: integer
                  description: A member that is not ready for so long is replaced.
                  minimum: 1
                  default: 600
                rollBackAfterSeconds:
                  type: integer
                  description: A version that does not start within this time is rolled back.
                  minimum: 1
                  default: 120
                paused:
                  type: boolean
                  description: The operator touches nothing.
                deletionProtection:
                  type: boolean
                  description: If true, a deleted cluster keeps running until this field is unset.
                restoreFrom:
                  type: string
                  description: The DatabaseBackup that it begins with; only when it is made.
                backups:
                  type: object
                  required:
                    - everySeconds
                    - keep
                  properties:
                    everySeconds:
                      type: integer
                      description: So often a backup is due.
                      minimum: 1
                    keep:
                      type: integer
                      description: So many complete ones are kept.
                      minimum: 1
                migrations:
                  type: array
                  description: Each becomes a SchemaMigration.
                  items:
                    type: object
                    required:
                      - table
                      - version
                      - from
                    properties:
                      table:
                        type: string
                        description: Its rows are the objects under the keys rows/TABLE/.
                        pattern: ^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$
                      version:
                        type: integer
                        description: What the table has afterwards; it begins with 0, and skips none.
                        minimum: 1
                      from:
                        type: string
                        description: The column that goes.
                      to:
                        type: string
                        description: The column that takes its place. Without one it is dropped, which
                          takes a backup.
                      multiplyBy:
                        type: number
                        description: What numbers are multiplied by on the way.
                        default: 1
                      backup:
                        type: string
                        description: "A DatabaseBackup of the database: the way back, where a column is
                          dropped."
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.size
          statusReplicasPath: .status.readyMembers
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.readyMembers
        - name: Size
          type: string
          jsonPath: .spec.size
        - name: Version
          type: string
          jsonPath: .status.version
        - name: State
          type: string
          jsonPath: .status.conditions[0].reason
        - name: Message
          type: string
          jsonPath: .status.conditions[0].message
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: databasebackups.databases.faultline.dev
spec:
  group: databases.faultline.dev
  scope: Namespaced
  names:
    kind: DatabaseBackup
    plural: databasebackups
    shortNames:
      - dbb
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          properties:
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
            spec:
              type: object
              required:
                - database
              properties:
                database:
                  type: string
                  description: The name of a DatabaseCluster.
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Database
          type: string
          jsonPath: .spec.database
        - name: State
          type: string
          jsonPath: .status.phase
        - name: Bytes
          type: string
          jsonPath: .status.bytes
        - name: Message
          type: string
          jsonPath: .status.message
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: schemamigrations.databases.faultline.dev
spec:
  group: databases.faultline.dev
  scope: Namespaced
  names:
    kind: SchemaMigration
    plural: schemamigrations
    shortNames:
      - dbm
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required:
            - spec
          properties:
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
            spec:
              type: object
              required:
                - database
                - table
                - version
                - from
              properties:
                database:
                  type: string
                  description: The name of a DatabaseCluster.
                table:
                  type: string
                  description: Its rows are the objects under the keys rows/TABLE/.
                  pattern: ^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$
                version:
                  type: integer
                  description: What the table has afterwards; it begins with 0, and skips none.
                  minimum: 1
                from:
                  type: string
                  description: The column that goes.
                to:
                  type: string
                  description: The column that takes its place. Without one it is dropped, which
                    takes a backup.
                multiplyBy:
                  type: number
                  description: What numbers are multiplied by on the way.
                  default: 1
                backup:
                  type: string
                  description: "A DatabaseBackup of the database: the way back, where a column is
                    dropped."
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Table
          type: string
          jsonPath: .spec.table
        - name: Version
          type: string
          jsonPath: .spec.version
        - name: State
          type: string
          jsonPath: .status.phase
        - name: Message
          type: string
          jsonPath: .status.message
