# Creates the resource web-files without starting it.
cibadmin --create --scope resources --xml-text '<primitive id="web-files" class="ocf" provider="heartbeat" type="Filesystem">
  <instance_attributes id="web-files-params">
    <nvpair id="web-files-device" name="device" value="storage:/srv/export"/>
    <nvpair id="web-files-directory" name="directory" value="/srv/web"/>
    <nvpair id="web-files-fstype" name="fstype" value="nfs"/>
  </instance_attributes>
  <meta_attributes id="web-files-meta"><nvpair id="web-files-role" name="target-role" value="Stopped"/></meta_attributes>
</primitive>'
